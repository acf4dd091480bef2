package apply

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// keySize is the size in bytes of a new secret [plan.KeyName].
const keySize = 32

// PlanCommand returns "hrun plan".
func PlanCommand() *cobra.Command {
	f := applyFlags{check: true, diff: true}
	var out string
	cmd := &cobra.Command{
		Use:   "plan RECIPE|PLAYBOOK... -i INVENTORY [-o PLANFILE]",
		Short: "Preview changes, and optionally save them as a plan",
		Long: `Print what apply would change, like "hrun apply --check --diff".

With -o, save the plan for "hrun apply PLANFILE", if every host was reached
and no task failed. It does not restrict tasks that are waiting, or that are
provisional because they follow a change with unknown effects, such as a
command.

The file contains no secrets and nothing from which to guess one, so apply
writes the current value of each secret. What only looks like a secret, such
as a private key in a plain file, is masked but compared by a digest. So is
the content of a file that only its owner may read. Saving a plan creates any
missing secrets that the recipes need, so that apply uses the same values. It
also creates the secret "plan-key", which signs the file.

If some tasks could not be planned exactly, editing a file or a variable that
they can read makes the plan out of date. Times and random values in templates
are saved, encrypted, and apply repeats them.

` + cmderr.ExitCodes,
		Example: `  hrun plan hapx -i hosts.yaml -o monday.plan
  hrun apply monday.plan`,
		Args: flags.AtLeastOne("missing recipe name; \"hrun recipes\" lists them"),
		RunE: invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
			return planRecipes(ctx, in, &f, args, out)
		}),
	}
	f.inventory.Register(cmd)
	fs := cmd.Flags()
	fs.StringVarP(&f.limit, "limit", "l", "", "only run on hosts that match this `pattern`")
	fs.StringVarP(&out, "out", "o", "", "write the plan to this `file`")
	f.exitCode.Register(cmd, "")
	addAccept(cmd, &f, "")
	addRefuseEdited(cmd, &f)
	addPlaybookFlags(cmd, &f)
	addFilter(cmd, &f.filter)
	addPrune(cmd, &f)
	f.connection.Register(cmd)
	f.output.RegisterAs(cmd, "")
	f.output.RegisterReports(cmd)
	f.output.RegisterSlowest(cmd)
	return cmd
}

func planRecipes(ctx context.Context, in *invocation.Invocation, f *applyFlags, names []string, file string) error {
	if _, err := flags.OneOf(file, "json", "human", "junit"); err == nil {
		return cmderr.Usagef("-o sets the plan file; use --output %s, or -o ./%s", file, file)
	}
	if info, err := os.Stat(filepath.Dir(file)); file != "" && (err != nil || !info.IsDir()) { // before secrets are created
		return cmderr.Usagef("-o %s: directory %s does not exist", file, filepath.Dir(file))
	}
	if err := in.SwitchProgram(ctx, names); err != nil {
		return err
	}
	var read input.Checksums
	var byName *secretNames
	if file != "" {
		f.inventory.Watch.File = read.Add
		ctx, byName = maskByName(ctx, in, names, f.inventory.Extra)
	}
	ctx, callbacks := withPlugins(program.WithPlan(f.building(withCode(ctx, in, names))), in, f, true)
	w, err := prepare(ctx, in, f, names, file == "")
	if err != nil {
		return err
	}
	if file == "" {
		return callbacks.around(ctx, w, names, true, func() error { return w.run(ctx, f) })
	}
	w.draft = nil // the job builds its play again, and both may be large
	var saved plan.Plan
	var result runner.Result
	err = callbacks.around(ctx, w, names, true, func() (err error) {
		saved, result, err = w.Plan(ctx, w.accepted.Before(w.out))
		return errors.Join(err, w.out.Close())
	})
	if err != nil {
		return err
	}
	err = f.exitCode.Err(w.accepted.Without(result))
	saved.Hrun, saved.Recipes = gotool.Version(), savedNames(in.Config.Catalog, names, f.inventory.Files)
	saved.Limit, saved.Verbosity = limitOf(w, f.limit), f.output.Verbosity()
	var failed error
	saved.Inventory, failed = absolute(f.inventory.Files)
	if failed != nil {
		return failed
	}
	saved.Extra, saved.Withheld, failed = w.assignments(in, byName, f.inventory.Extra)
	if failed != nil {
		return failed
	}
	f.inventory.SaveProject(&saved)
	hideValues(saved.Tasks, f.output.Policy(outlet.Plan, true))
	key, unsigned := in.Secrets(f.inventory.Files).Create(ctx, plan.KeyName, keySize)
	if unsigned != nil {
		in.Warn(fmt.Sprintf("the plan is not signed, and \"hrun apply\" may refuse it: %v", unsigned))
	} else {
		saved.Files = map[string]string{}
		for path, sum := range read.All() {
			saved.Files[path] = plan.Digest(key, path, sum)
		}
	}
	if failed := saved.WriteSigned(file, key); failed != nil {
		return errors.Join(err, failed)
	}
	if saved.Withheld != nil {
		in.Warn("the plan omits what may be a secret, so pass -e again when you apply it, for: " + strings.Join(saved.Withheld, ", "))
	}
	if !f.output.JSON() {
		again := append([]string{file}, f.again()...)
		for _, path := range f.inventory.Files {
			again = append(again, "-i", path)
		}
		for _, name := range saved.Withheld {
			again = append(again, "-e", name+"=...")
		}
		_, _ = fmt.Fprintf(in.Stdout, "\nsaved to %s; to apply it: %s %s\n", file, in.Name, sh.Cmd("apply", again...)) // the plan is saved either way
	}
	return err
}

// hideValues masks the secrets of the command line, which package plan does not know.
func hideValues(tasks []plan.Task, policy outlet.Policy) {
	for _, t := range tasks {
		for i, s := range t.Steps {
			t.Steps[i].Was, t.Steps[i].Want = policy.Sides(s.Was, s.Want)
		}
	}
}

// hostNames returns the names of all hosts of the inventory.
func hostNames(w *work) []string {
	var names []string
	for _, h := range w.inv.Hosts() {
		names = append(names, h.Name)
	}
	return names
}

// limitOf expands --limit to host names, because a pattern such as @FILE depends on the
// working directory and on files that can change.
func limitOf(w *work, pattern string) string {
	if pattern == "" {
		return ""
	}
	names := hostNames(w)
	if !slices.Contains(names, "localhost") { // the implicit one
		names = append(names, "localhost")
	}
	return strings.Join(slices.DeleteFunc(names, func(name string) bool { return !w.Includes(name) }), ",")
}

// absolute makes inventory paths absolute, and leaves host lists unchanged.
func absolute(files []string) ([]string, error) {
	var all []string
	for _, file := range files {
		if !strings.Contains(file, ",") {
			var err error
			if file, err = filepath.Abs(file); err != nil {
				return nil, fmt.Errorf("inventory: %w", err)
			}
		}
		all = append(all, file)
	}
	return all, nil
}
