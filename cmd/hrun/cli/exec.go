package cli

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
	"github.com/hrun-dev/hrun/runner/report/ndjson"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// execFlags are the flags of exec.
type execFlags struct {
	inventoryFlags
	connectionFlags
	outputFlags

	taskTimeout time.Duration
}

func (p *Program) exec() *cobra.Command {
	var f execFlags
	cmd := &cobra.Command{
		Use:   "exec PATTERN -i INVENTORY -- COMMAND...",
		Short: "Run a command on hosts",
		Long: `Run a command in parallel on all hosts that match a pattern. A single
argument after -- is a shell script. Several arguments are a command and its
arguments, and are passed literally.

` + exitCodes,
		Example: `  hrun exec hapx -i hosts.yaml -- systemctl is-active haproxy
  hrun exec 'all:!gate' -i hosts.yaml -- 'df -h / | tail -n 1'`,
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	cmd.RunE = p.do(func(ctx context.Context, args []string) error {
		if cmd.ArgsLenAtDash() != 1 || len(args) < 2 {
			return usagef("usage: hrun exec PATTERN -i INVENTORY -- COMMAND...")
		}
		return p.execCommand(ctx, &f, args[0], script(args[1:]))
	})
	f.inventoryFlags.add(cmd)
	cmd.Flags().DurationVar(&f.taskTimeout, "task-timeout", 0, "time limit for the command, such as 30s or 5m (default: no limit)")
	f.connectionFlags.add(cmd)
	f.outputFlags.add(cmd)
	return cmd
}

// script converts the arguments after "--" to a script.
func script(words []string) sh.Script {
	if len(words) == 1 {
		return sh.Script(words[0])
	}
	return sh.Cmd(words[0], words[1:]...)
}

func (p *Program) execCommand(ctx context.Context, f *execFlags, pattern string, s sh.Script) error {
	if f.taskTimeout < 0 {
		return usagef("--task-timeout %s is negative", f.taskTimeout)
	}
	inv, o, err := p.options(ctx, &f.inventoryFlags, &f.connectionFlags)
	if err != nil {
		return err
	}
	o.TaskTimeout = f.taskTimeout
	hosts, err := p.client(inv, o).Select(ctx, pattern)
	if err != nil {
		return err
	}
	p.tellLocal(inv, pattern, hosts.Hosts())
	out := f.execReporter(p, hosts.Hosts())
	var failed []string
	var all []error
	err = hosts.Exec(ctx, s, func(res runner.ExecResult) {
		switch {
		case ctx.Err() != nil && res.Err != nil: // canceled
		case is[*runner.TimeoutError](res.Err):
			out.Exec(time.Now(), report.Exec{
				Host: res.Host, Status: -1, Stdout: res.Stdout, Stderr: res.Stderr, Took: res.Took, Err: res.Err, Hint: runner.Hint(res.Err),
			})
			all = append(all, res.Err)
		case res.Err != nil:
			out.Report(p.broken(res))
			all = append(all, res.Err)
		default:
			out.Exec(time.Now(), report.Exec{Host: res.Host, Status: res.Status, Stdout: res.Stdout, Stderr: res.Stderr, Took: res.Took})
			if res.Status != 0 {
				failed = append(failed, res.Host)
			}
		}
	}, hostKeysTo(out))
	out.Close()
	if failed != nil {
		slices.Sort(failed)
		all = append(all, &CommandError{failed})
	}
	return errors.Join(append(all, err, unwritten(out))...)
}

// hostKeysTo forwards only events about new host keys; the caller reports the rest.
func hostKeysTo(out report.Reporter) report.Reporter {
	return report.Func(func(e report.Event) {
		if e.Kind == report.NewHostKey {
			out.Report(e)
		}
	})
}

// execReporter reports command results and unreachable hosts.
type execReporter interface {
	reporter
	Exec(time.Time, report.Exec)
}

func (f *execFlags) execReporter(p *Program, hosts []string) execReporter {
	if f.json() {
		return jsonReporter{ndjson.New(p.Stdout)}
	}
	return human.New(p.Stdout, f.human(p, human.Options{Hosts: hosts, Whole: true}))
}

// broken returns the event for an unreachable or lost host.
func (p *Program) broken(res runner.ExecResult) report.Event {
	e := report.Event{Kind: report.Host, Time: time.Now(), Host: res.Host, Result: report.Unreachable, Err: res.Err, Hint: p.renamed(runner.Hint(res.Err))}
	var he *runner.HostError
	if errors.As(res.Err, &he) {
		e.Err = he.Err
		if he.Lost {
			e.Result = report.Lost
		}
	}
	return e
}
