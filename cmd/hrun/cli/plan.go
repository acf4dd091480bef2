package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (p *Program) plan() *cobra.Command {
	f := applyFlags{check: true, diff: true}
	var out string
	cmd := &cobra.Command{
		Use:   "plan RECIPE... -i INVENTORY [-o PLANFILE]",
		Short: "Preview changes, and optionally save them as a plan",
		Long: `Print what apply would change, like "hrun apply --check --diff". No host is
changed.

With -o, save the plan to a file. "hrun apply PLANFILE" makes exactly those
changes, or none. The exception is waiting tasks, which cannot be planned
and may make any change that they need. The file is only written if every
host was reached and no task failed.

The file contains no secrets and nothing from which to guess one, so apply
cannot tell whether a secret has changed. Saving a plan creates any missing
secrets that the recipes need, so that apply uses the same values. It also
creates the secret "plan-key", which signs the file.

` + exitCodes,
		Example: `  hrun plan recipes/hapx -i hosts.yaml -o monday.plan
  hrun apply monday.plan`,
		Args:              atLeastOne("missing recipe name; \"hrun recipes\" lists them"),
		ValidArgsFunction: p.completeRecipes,
		RunE:              p.do(func(ctx context.Context, args []string) error { return p.planRecipes(ctx, &f, args, out) }),
	}
	f.inventoryFlags.add(cmd)
	fs := cmd.Flags()
	fs.StringVarP(&f.limit, "limit", "l", "", "only run on hosts that match this `pattern`")
	fs.StringVarP(&out, "out", "o", "", "write the plan to this `file`")
	fs.BoolVar(&f.exitCode, "exit-code", false, "exit 3 if changes are pending")
	addFilter(cmd, &f.filter)
	f.connectionFlags.add(cmd)
	f.outputFlags.addAs(cmd, "")
	return cmd
}

func (p *Program) planRecipes(ctx context.Context, f *applyFlags, names []string, file string) error {
	if _, err := oneOf(file, "json", "human"); err == nil {
		return usagef("-o sets the plan file; use --output %s, or -o ./%s", file, file)
	}
	if info, err := os.Stat(filepath.Dir(file)); file != "" && (err != nil || !info.IsDir()) { // before secrets are created
		return usagef("-o %s: directory %s does not exist", file, filepath.Dir(file))
	}
	if err := p.switchProgram(ctx, names); err != nil {
		return err
	}
	var read readFiles
	if file != "" {
		f.watch.File = read.add
	}
	w, err := p.prepare(ctx, f, names, file == "")
	if err != nil {
		return err
	}
	made := plan.Plan{
		Hrun: version(), Made: time.Now().UTC().Truncate(time.Second), Recipes: savedNames(names, f.files),
		Limit: limitOf(w, f.limit), Hosts: hostNames(w),
		Tags: f.filter.Tags, SkipTags: f.filter.SkipTags, Stages: f.filter.Stages,
	}
	var found plan.Recorder
	err = w.run(ctx, f, &found)
	if pending := (*PendingError)(nil); err != nil && !errors.As(err, &pending) || file == "" {
		return err
	}
	var failed error
	if made.Inventory, failed = absolute(f.files); failed == nil {
		made.Extra, made.Withheld, failed = w.assignments(p, names, f.extra)
	}
	if failed != nil {
		return failed
	}
	f.project.saveIn(&made)
	made.Tasks = found.Tasks()
	key, unsigned := p.source(f.files).Create(ctx, planKey, planKeySize)
	if unsigned != nil {
		p.warn(fmt.Sprintf("the plan is not signed, and \"hrun apply\" may refuse it: %v", unsigned))
	} else {
		made.Files = read.digests(key)
	}
	if failed := made.WriteSigned(file, key); failed != nil {
		return errors.Join(err, failed)
	}
	if !f.json() {
		again := []string{file}
		for _, inventory := range f.files {
			again = append(again, "-i", inventory)
		}
		_, _ = fmt.Fprintf(p.Stdout, "\nsaved to %s; to apply it: %s %s\n", file, p.name(), sh.Cmd("apply", again...)) // the plan is saved either way
	}
	return err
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
	return strings.Join(slices.DeleteFunc(hostNames(w), func(name string) bool { return !w.Includes(name) }), ",")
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
