package apply

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// planAmong returns the argument that is a plan file, or "".
func planAmong(args []string) (string, error) {
	i := slices.IndexFunc(args, plan.Is)
	switch {
	case i < 0:
		return "", nil
	case len(args) > 1:
		return "", cmderr.Usagef("%s is a plan, and must be the only argument", args[i])
	}
	return args[i], nil
}

// checkMistypedPlan returns an error for a name that is neither a recipe nor a plan, so that a
// mistyped plan is not reported as a missing inventory. With an inventory, the name is
// treated as a recipe unless it is an unreadable file.
func checkMistypedPlan(in *invocation.Invocation, name string, hasInventory bool) error {
	if in.Config.Catalog.IsPlaybook(name) {
		if !hasInventory && isMapping(name) {
			return cmderr.Usagef("%s is not a plan file from \"hrun plan\", or a playbook, which is a list of plays", name)
		}
		return nil
	}
	_, unknown := in.Config.Catalog.Find(name)
	if unknown == nil {
		return nil
	}
	info, err := os.Stat(name)
	isFile := err == nil && info.Mode().IsRegular()
	if isFile {
		f, err := os.Open(name)
		if err != nil {
			return fmt.Errorf("reading a plan: %w", err)
		}
		_ = f.Close() // it was not read
	}
	switch {
	case hasInventory:
		return nil
	case in.Config.Catalog.Compile && err == nil:
		return &cmderr.UsageError{Err: unknown}
	case isFile:
		return cmderr.Usagef("%s is not a plan file from \"hrun plan\"", name)
	}
	return cmderr.Usagef("%v; there is no plan file with that name either", unknown)
}

// isMapping reports whether a regular file holds a YAML mapping, as an inventory does.
func isMapping(file string) bool {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	data, _ := input.File(context.Background(), file, project.MaxFileSize) // the loader reports errors
	root, _ := value.ParseYAML(input.Text(data), value.Place{})
	return root.Kind == value.Mapping
}

// withPlan lists the flags allowed with a plan: they affect how it runs, not what it
// does.
var withPlan = []string{
	"user", "become", "become-user", "become-method", "ask-become-pass", "become-password-file", "ask-pass", "private-key", "jump", "ssh-config",
	"ask-vault-pass", "vault-password-file", "vault-id", "host-key-checking", "timeout", "forks", "retries",
	"yes", "lock-wait", "serial", "max-fail-percentage", "task-timeout", "fact-timeout", "undo-on-lockout", "lockout-timeout", "no-login-test",
	"output", "verbose", "no-color", "diff", "report", "slowest",
	"extra-vars", // those that the plan withholds or already has
	"inventory",  // it may have moved
	"unsigned", "finish", "strict-plan", "refuse-edited",
	"connection", "flush-cache", "force-handlers", "legacy-values", "list-differences", // a plan that they alter is stale
}

func applyPlan(ctx context.Context, in *invocation.Invocation, f *applyFlags, file string, given *pflag.FlagSet) (err error) {
	var misplaced error
	given.Visit(func(flag *pflag.Flag) {
		if !slices.Contains(withPlan, flag.Name) {
			misplaced = cmderr.Usagef("--%s cannot be used with a saved plan", flag.Name)
		}
	})
	if err := errors.Join(misplaced, f.validate()); err != nil {
		return err
	}
	saved, signature, err := plan.ReadSigned(file)
	if err != nil {
		return err
	}
	if err := f.lockout.requireUse(saved.Prune || len(saved.PrunePaths) > 0); err != nil {
		return err
	}
	saved.Extra = relocated(saved, f.inventory.Files)
	extra, all := repeated(f.inventory.Extra, saved.Extra)
	if err := checkWithheld(saved, extra); err != nil {
		return err
	}
	named := len(f.inventory.Files) > 0 || in.Config.Inventory != nil
	if !named {
		f.inventory.UsePlan(saved, f.unsigned || !signature.IsZero())
	}
	ctx, callbacks := withPlugins(ctx, in, f, true)
	var w *work
	var names []string
	load := func(guarded context.Context) (_ *inventory.Inventory, err error) {
		// Only what the plan refers to is restricted, not the programs on the command line.
		f.inventory.Watch = restrictions(guarded)
		if names, err = plannedRecipes(ctx, in, f, saved, signature); err != nil {
			return nil, err
		}
		ctx, _ = maskByName(withCode(ctx, in, names), in, names, extra)
		printHeader(in, f, saved)
		f.filter.Tags, f.filter.SkipTags, f.filter.Stages = saved.Tags, saved.SkipTags, saved.Stages
		f.playbook.Diff = true // as when the plan was made: it decides what some modules read and return
		if saved.Format >= 4 { // earlier ones do not have it
			f.planVerbosity = &saved.Verbosity
		}
		f.limit, f.inventory.Extra = saved.Limit, slices.Concat(saved.Extra, extra)
		if w, err = prepare(ctx, in, f, names, false); err != nil {
			return nil, err
		}
		return w.inv, nil
	}
	if f.unsigned {
		_, err = load(ctx)
	} else {
		trust := plan.Trust{Secrets: in.Secrets(f.inventory.Files), OwnInventory: named, OwnVariables: all, Warn: in.Warn}
		_, err = trust.Load(ctx, saved, signature, load)
	}
	if err != nil {
		return withUnsignedHint(err)
	}
	if now := hostNames(w); !slices.Equal(saved.Hosts, now) {
		return &plan.StaleError{Hosts: fmt.Sprintf("the inventory's hosts were: %s; now: %s", strings.Join(saved.Hosts, ", "), strings.Join(now, ", "))}
	}
	defer func() { err = errors.Join(err, w.out.Close()) }()
	done := newProgress(saved, f.output.Policy(outlet.Plan, false))
	var result runner.Result
	err = callbacks.around(ctx, w, names, false, func() (err error) {
		result, err = w.ApplyPlan(ctx, saved, done.before(w.out))
		return err
	})
	if err != nil && !result.Check && done.begun() && !cmderr.Is[*plan.UnreachedError](err) {
		advice := done.atRisk(result, ctx.Err() != nil)
		if advice == "" {
			advice = withoutPlan(in, f, names, saved, extra, given)
		}
		text := done.describe(result, ctx.Err() != nil) + advice
		in.Defer(func() { _, _ = fmt.Fprint(in.Stderr, "\n"+in.Name+": "+human.Clean(in.Masked(text))) })
	}
	return err
}

// checkWithheld checks that -e sets exactly the variables that the plan omitted as secret.
func checkWithheld(saved plan.Plan, extra []string) error {
	var given []string
	for _, assignment := range extra {
		names, err := extravars.Names(assignment)
		if err != nil {
			return err
		}
		given = append(given, names...)
	}
	for _, name := range given {
		if !slices.Contains(saved.Withheld, name) {
			return cmderr.Usagef("-e %s: the variables of a saved plan cannot be changed", name)
		}
	}
	for _, name := range saved.Withheld {
		if !slices.Contains(given, name) {
			return cmderr.Usagef("the plan was created with -e %s, which was not saved because it contains a secret; pass it again", name)
		}
	}
	return nil
}

// repeated returns the -e arguments that are not in the plan, and whether all of the
// plan's were given.
func repeated(given, plans []string) (others []string, all bool) {
	left := slices.Clone(plans)
	for _, assignment := range given {
		if path, ok := strings.CutPrefix(strings.TrimSpace(assignment), "@"); ok {
			assignment = "@" + paths.Abs(path) // plans store absolute paths
		}
		if !slices.Contains(plans, assignment) {
			others = append(others, assignment)
		}
		left = slices.DeleteFunc(left, func(l string) bool { return l == assignment })
	}
	return others, len(left) == 0
}

// printHeader prints a plan's header, before any file that it refers to is read.
func printHeader(in *invocation.Invocation, f *applyFlags, saved plan.Plan) {
	out := in.Stdout
	if f.output.JSON() || f.output.JUnit() {
		out = in.Stderr
	}
	line := func(title string, values ...string) {
		for _, value := range values {
			if value != "" {
				_, _ = fmt.Fprintf(out, "%-9s  %s\n", title, in.Masked(printable.Text(value)))
			}
			title = ""
		}
	}
	line("plan", strings.Join(saved.Recipes, " ")+", made "+saved.Made.UTC().Format("2006-01-02 15:04 MST"))
	line("inventory", f.inventory.Files...)
	line("limit", saved.Limit)
	line("tags", strings.Join(saved.Tags, ", "))
	line("skip-tags", strings.Join(saved.SkipTags, ", "))
	line("stages", saved.Stages...)
	line("variables", saved.Extra...)
	line("picked", strings.Join(saved.PrunePaths, ", "))
	if saved.Prune {
		line("prune", "removes leftovers")
	}
	if saved.CheckCommands {
		line("check", `runs the commands that have "changed_when: false"`)
	}
	_, _ = fmt.Fprintln(out)
}

// restrictions returns what [plan.Trust] has put into the context.
func restrictions(ctx context.Context) input.Watch {
	watch := input.WatchOf(ctx)
	if allow := watch.Program; allow != nil {
		watch.Program = func(args []string) error { return withUnsignedHint(allow(args)) }
	}
	return watch
}

// withUnsignedHint tells the user how to override the rejection of a plan.
func withUnsignedHint(err error) error {
	if e, ok := err.(*plan.UntrustedError); ok {
		return (*cmderr.UntrustedError)(e)
	}
	return err
}
