package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/runner/plan"
)

// planAmong returns the argument that is a plan file, or "".
func planAmong(args []string) (string, error) {
	i := slices.IndexFunc(args, plan.Is)
	switch {
	case i < 0:
		return "", nil
	case len(args) > 1:
		return "", usagef("%s is a plan, and must be the only argument", args[i])
	}
	return args[i], nil
}

// meantAsPlan returns an error for a name that is neither a recipe nor a plan, so that a
// mistyped plan is not reported as a missing inventory. With an inventory, the name is
// treated as a recipe unless it is an unreadable file.
func (p *Program) meantAsPlan(name string, inventory bool) error {
	_, unknown := p.recipe(name)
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
	case inventory:
		return nil
	case p.Compile && err == nil:
		return &UsageError{unknown}
	case isFile:
		return usagef("%s is not a plan file from \"hrun plan\"", name)
	}
	return usagef("%v; there is no plan file with that name either", unknown)
}

// withPlan lists the flags allowed with a plan: they affect how it runs, not what it
// does.
var withPlan = []string{
	"user", "become", "become-user", "ask-become-pass", "become-password-file", "ask-pass", "private-key", "jump", "ssh-config",
	"ask-vault-pass", "vault-password-file", "vault-id", "host-key-checking", "timeout", "forks", "retries",
	"yes", "lock-wait", "serial", "max-fail-percentage", "task-timeout", "fact-timeout",
	"output", "verbose", "no-color", "diff",
	"extra-vars", // those that the plan withholds or already has
	"inventory",  // it may have moved
	"unsigned",
}

func (p *Program) applyPlan(ctx context.Context, f *applyFlags, file string, flags *pflag.FlagSet) (err error) {
	var wrong error
	flags.Visit(func(flag *pflag.Flag) {
		if !slices.Contains(withPlan, flag.Name) {
			wrong = usagef("--%s cannot be used with a saved plan", flag.Name)
		}
	})
	if err := errors.Join(wrong, f.contradiction()); err != nil {
		return err
	}
	made, signature, err := plan.ReadSigned(file)
	if err != nil {
		return err
	}
	extra, all := repeated(f.extra, made.Extra)
	if err := withheld(made, extra); err != nil {
		return err
	}
	named := len(f.files) > 0 || p.Inventory != nil
	if !named {
		f.files, f.project = made.Inventory, projectOf(made, f.unsigned || !signature.IsZero())
	}
	if !f.unsigned {
		if err := p.trust(ctx, f, made, signature, named, all); err != nil {
			return err
		}
	}
	names, err := p.plannedRecipes(ctx, f, made, signature)
	if err != nil {
		return err
	}
	p.tellPlan(f, made)
	f.filter.Tags, f.filter.SkipTags, f.filter.Stages = made.Tags, made.SkipTags, made.Stages
	f.limit, f.extra = made.Limit, slices.Concat(made.Extra, extra)
	w, err := p.prepare(ctx, f, names, false)
	if err != nil {
		return err
	}
	if f.watch.Program != nil && signature.IsZero() && reroutes(w.inv.Hosts()) {
		return &UntrustedError{"the plan is not signed, and sets ansible_connection: name the inventory with -i, and repeat each -e of the plan"}
	}
	if now := hostNames(w); !slices.Equal(made.Hosts, now) {
		return &plan.DriftError{Hosts: fmt.Sprintf("the inventory's hosts were: %s; now: %s", strings.Join(made.Hosts, ", "), strings.Join(now, ", "))}
	}
	defer func() { err = errors.Join(err, w.out.close()) }()
	_, err = w.ApplyPlan(ctx, made, w.out)
	return err
}

// withheld checks that -e sets exactly the variables that the plan omitted as secret.
func withheld(made plan.Plan, extra []string) error {
	var given []string
	for _, assignment := range extra {
		names, err := assigned(assignment)
		if err != nil {
			return err
		}
		given = append(given, names...)
	}
	for _, name := range given {
		if !slices.Contains(made.Withheld, name) {
			return usagef("-e %s: the variables of a saved plan cannot be changed", name)
		}
	}
	for _, name := range made.Withheld {
		if !slices.Contains(given, name) {
			return usagef("the plan was created with -e %s, which was not saved because it contains a secret; pass it again", name)
		}
	}
	return nil
}
