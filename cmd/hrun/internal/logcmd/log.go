// Package logcmd implements "hrun log", which lists and shows past runs and saved plans.
package logcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/history"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/htmlreport"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/config/hostglob"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/runner/plan"
)

type logFlags struct {
	output  output.Flags
	hosts   []string
	changed bool
	most    int
	diff    bool
}

// Command returns "hrun log".
func Command() *cobra.Command {
	var f logFlags
	cmd := &cobra.Command{
		Use:   "log [RUN|last|PLANFILE]",
		Short: "List past runs, or show a run or a saved plan",
		Long: `List your runs on this machine, newest first. Given the start of a run's ID,
or "last", show that run. Given a file from "hrun plan -o", show that plan,
without checking its signature. No host is contacted.

Entries are kept in ~/.local/state/hrun/history for 90 days, up to 1,000 runs
and 100 MB. They have diffs only if the run showed them, and the output of exec
only where it failed. HRUN_HISTORY=full keeps both, and HRUN_HISTORY=off
records nothing.`,
		Example: `  hrun log
  hrun log --host web1 --changed
  hrun log last --diff
  hrun log 3f9a --report deploy.html
  hrun log monday.plan`,
		Args: cobra.MaximumNArgs(1),
		RunE: invocation.Action(func(_ context.Context, in *invocation.Invocation, args []string) error { return f.run(in, args) }),
	}
	fs := cmd.Flags()
	fs.StringSliceVar(&f.hosts, "host", nil, "only the hosts that match this `name` or glob, and the runs on them")
	fs.BoolVar(&f.changed, "changed", false, "only runs that changed something, or may have")
	fs.IntVarP(&f.most, "max-count", "n", 20, "list at most this `number` of runs; 0 lists all")
	fs.BoolVarP(&f.diff, "diff", "D", false, "show the recorded diffs")
	f.output.Register(cmd)
	fs.Lookup("verbose").Usage = "show a line for each host, with durations and skipped tasks; -vv adds commands and their output"
	f.output.RegisterPage(cmd)
	f.output.RegisterSlowest(cmd)
	return cmd
}

func (f *logFlags) run(in *invocation.Invocation, args []string) error {
	switch {
	case f.most < 0:
		return cmderr.Usagef("--max-count %d is negative", f.most)
	case f.output.Slowest && (len(args) == 0 || f.hosts != nil):
		return cmderr.Usagef(`--slowest needs a run, such as "last", and covers all its hosts`)
	case len(args) == 0 && (f.diff || f.output.Page() != ""):
		return cmderr.Usagef(`--diff and --report need a run: name its ID, or "last"`)
	}
	match, err := matcher(f.hosts)
	if err != nil {
		return cmderr.Usagef("--host: %w", err)
	}
	store, err := history.Open(in.Config.Getenv)
	if err != nil {
		in.Warn(err.Error())
	}
	files, err := store.Files()
	if err != nil && (len(args) == 0 || !plan.Is(args[0])) {
		return fmt.Errorf("reading the history: %w", err)
	}
	if len(args) == 0 {
		return f.list(in, store, f.selected(in, files, match))
	}
	run, err := f.find(in, args[0], files, match)
	if err != nil {
		return err
	}
	if match != nil {
		run = run.Only(match)
		if len(run.Hosts) == 0 {
			return fmt.Errorf("%s has no host that matches %s", args[0], strings.Join(f.hosts, ", "))
		}
	}
	if f.output.Slowest && run.Slowest == nil {
		return fmt.Errorf("%s has no times of its tasks: it is a plan, has not ended, or is from an earlier release", args[0])
	}
	if f.output.Page() != "" {
		return written(htmlreport.Save(f.output.Page(), run))
	}
	return f.show(in, run)
}

// selected reads the records that the flags select, newest first.
func (f *logFlags) selected(in *invocation.Invocation, files []history.File, match func(string) bool) iter.Seq[*record.Run] {
	return func(yield func(*record.Run) bool) {
		for _, file := range files {
			run, err := file.Read()
			if err != nil {
				if !errors.Is(err, fs.ErrNotExist) {
					in.Warn(err.Error())
				}
				continue
			}
			if match != nil {
				run = run.Only(match)
				if len(run.Hosts) == 0 {
					continue
				}
			}
			if (!f.changed || run.MayHaveChanged()) && !yield(run) {
				return
			}
		}
	}
}

// find returns the run or the plan that the argument names.
func (f *logFlags) find(in *invocation.Invocation, name string, files []history.File, match func(string) bool) (*record.Run, error) {
	if plan.Is(name) {
		saved, err := plan.Read(name)
		if err != nil {
			return nil, err
		}
		f.diff = true         // as "hrun plan" showed it
		to := outlet.Terminal // JSON hides more as it is printed
		if f.output.Page() != "" {
			to = outlet.Page
		}
		return record.OfPlan(saved, record.Policy(to.Policy(outlet.Request{Diff: true})))
	}
	if name == "last" {
		for run := range f.selected(in, files, match) {
			return run, nil
		}
		return nil, errors.New(f.nothing())
	}
	files = slices.DeleteFunc(files, func(file history.File) bool { return name == "" || !strings.HasPrefix(file.ID, name) })
	switch _, err := os.Stat(name); {
	case len(files) == 1:
		return files[0].Read()
	case len(files) > 1:
		return nil, fmt.Errorf("the IDs of %d runs start with %q; type more of it", len(files), name)
	case err == nil:
		return nil, fmt.Errorf(`%s is not a plan file from "hrun plan"`, name)
	}
	return nil, fmt.Errorf(`%q matches no run or plan file; "hrun log" lists the runs`, name)
}

func (f *logFlags) nothing() string {
	if f.hosts != nil || f.changed {
		return "no recorded run matches"
	}
	return "no run has been recorded"
}

// matcher returns a predicate for the names and globs, or nil if there are none.
func matcher(patterns []string) (func(string) bool, error) {
	if len(patterns) == 0 {
		return nil, nil
	}
	var globs []func(string) bool
	for _, pattern := range patterns {
		if glob, err := hostglob.Compile(pattern); err != nil {
			return nil, err
		} else if glob != nil {
			globs = append(globs, glob)
		}
	}
	return func(host string) bool {
		return slices.Contains(patterns, host) || slices.ContainsFunc(globs, func(glob func(string) bool) bool { return glob(host) })
	}, nil
}

// written returns the error of a write as a [*cmderr.ReportError].
func written(err error) error {
	if err != nil {
		return &cmderr.ReportError{Err: err}
	}
	return nil
}
