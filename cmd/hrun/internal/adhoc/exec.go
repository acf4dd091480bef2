// Package adhoc implements "hrun exec" and "hrun facts", which run on hosts without a recipe.
package adhoc

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// execFlags are the flags of exec.
type execFlags struct {
	inventory  flags.Inventory
	connection flags.Connection
	output     output.Flags

	limit       string
	taskTimeout time.Duration

	stdin, noStdin, raw bool

	module, arguments string
	check, diff       bool
	exitCode          flags.ExitCode
	checkCommands     bool
	lockWait          time.Duration
}

// ExecCommand returns "hrun exec".
func ExecCommand() *cobra.Command {
	var f execFlags
	cmd := &cobra.Command{
		Use:   "exec PATTERN -i INVENTORY -- COMMAND... | exec PATTERN -m MODULE [-a ARGS]",
		Short: "Run a command or one Ansible module on hosts",
		Long: `Run a command in parallel on all hosts that match a pattern. A single
argument after -- is a shell script. Several arguments are a command and its
arguments, and are passed literally.

The command gets no input unless you pass --stdin. Without that, hrun refuses
input that is piped to it, and warns about input that it shares with its caller,
as in a "while read" loop. -n ignores the input silently.

With -m or -a, run one Ansible module instead, and print its result. It is a
play with one task and without facts: it takes the hosts' locks, and its
arguments may use templates and variables. "hrun doc" lists the modules.

` + cmderr.ExitCodes,
		Example: `  hrun exec hapx -i hosts.yaml -- systemctl is-active haproxy
  hrun exec 'all:!gate' -i hosts.yaml -- 'df -h / | tail -n 1'
  hrun exec web -i hosts.yaml --stdin -- 'cat >/tmp/notes' <notes
  hrun exec web -i hosts.yaml --raw -- cat /var/log/app.log | sort
  hrun exec web -i hosts.yaml -b -m apt -a name=htop --check --diff
  hrun exec web -i hosts.yaml -m setup -a 'filter=ansible_mem*' -o json`,
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	cmd.RunE = invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
		given := cmd.Flags().Changed
		isModule := given("module-name") || given("args")
		switch {
		case f.taskTimeout < 0:
			return cmderr.Usagef("--task-timeout %s is negative", f.taskTimeout)
		case f.stdin && f.noStdin:
			return cmderr.Usagef("choose one of --stdin and --no-stdin")
		case isModule && (f.stdin || f.raw):
			return cmderr.Usagef("--stdin and --raw are only for a command after --, not for a module")
		case f.raw && given("output") && cmd.Flag("output").Value.String() != "human":
			return cmderr.Usagef("choose one of --raw and --output")
		case isModule && len(args) > 1:
			return cmderr.Usagef("a module takes one host pattern and no command; quote all its arguments as one: -a 'name=htop state=latest'")
		case isModule:
			if !given("module-name") {
				f.module = "command"
			}
			return runModule(ctx, in, &f, args[0])
		case cmd.ArgsLenAtDash() != 1 || len(args) < 2:
			return cmderr.Usagef("usage: hrun exec PATTERN -i INVENTORY -- COMMAND..., or -m MODULE instead of the command")
		}
		for _, name := range []string{"check", "check-commands", "diff", "exit-code", "detailed-exit-code", "strict-check", "lock-wait"} {
			if given(name) {
				return cmderr.Usagef("--%s is only for a module (-m); a command after -- always runs", name)
			}
		}
		return runScript(ctx, in, &f, args[0], flags.Script(args[1:]))
	})
	f.inventory.Register(cmd)
	f.registerModule(cmd)
	cmd.Flags().StringVarP(&f.limit, "limit", "l", "", "only run on hosts that also match this `pattern`")
	cmd.Flags().StringVarP(&f.inventory.Connection, "connection", "c", "", "connection `type` of the hosts that set none, such as local")
	cmd.Flags().DurationVar(&f.taskTimeout, "task-timeout", 0, "time limit for the command, such as 30s or 5m (default: no limit)")
	cmd.Flags().BoolVar(&f.stdin, "stdin", false, "read standard input to its end (at most 16 MiB), and give it to the command on every host")
	cmd.Flags().BoolVarP(&f.noStdin, "no-stdin", "n", false, "leave standard input alone, without a warning")
	cmd.Flags().BoolVar(&f.raw, "raw", false, "print only the command's standard output, byte for byte and host after host; secrets in it are not masked")
	f.connection.Register(cmd)
	f.output.Register(cmd)
	f.output.RegisterReports(cmd)
	return cmd
}

func runScript(ctx context.Context, in *invocation.Invocation, f *execFlags, pattern string, s sh.Script) error {
	f.inventory.Need = varsplugins.ForLogins
	inv, o, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	o.Limit, o.TaskTimeout = f.limit, f.taskTimeout
	hosts, err := runner.New(inv, in.Config.Adjust(o)).Select(ctx, pattern)
	if err != nil {
		return err
	}
	guard := f.guardStdin(in, "pass --stdin to forward it to the command, or -n to ignore it")
	if err = guard.before(); f.stdin {
		s, err = f.withInput(ctx, in, s)
	}
	if err != nil {
		return err
	}
	noteLocal(in, inv, pattern, hosts.Hosts())
	recorded, err := f.record(ctx, in, hosts.Hosts())
	if err != nil {
		return err
	}
	var out output.AdHoc
	if f.raw {
		ctx = program.WithBuild(ctx, func(b *program.Build) { b.RawOutput = true })
		out = newRawOutput(in, hosts.Hosts())
	} else {
		out = f.output.AdHoc(in, hosts.Hosts())
	}
	out = output.Recorded(out, recorded, f.raw)
	var failed []string
	var all []error
	err = hosts.Exec(ctx, s, func(res runner.ExecResult) {
		switch {
		case ctx.Err() != nil && res.Err != nil: // canceled
		case cmderr.Is[*runner.TimeoutError](res.Err):
			out.Exec(time.Now(), report.Exec{
				Host: res.Host, Status: -1, Stdout: res.Stdout, Stderr: res.Stderr, Took: res.Took, Err: res.Err, Hint: runner.Hint(res.Err),
			})
			all = append(all, res.Err)
		case errors.Is(res.Err, oneoff.ErrCut):
			out.Exec(time.Now(), report.Exec{Host: res.Host, Status: -1, Took: res.Took, Err: res.Err, Hint: in.WithName("hrun ssh has no limit")})
			failed = append(failed, res.Host)
		case res.Err != nil:
			out.Report(hostEvent(in, res))
			all = append(all, res.Err)
		default:
			out.Exec(time.Now(), report.Exec{Host: res.Host, Status: res.Status, Stdout: res.Stdout, Stderr: res.Stderr, Took: res.Took})
			if res.Status != 0 {
				failed = append(failed, res.Host)
			}
		}
	}, hostKeysTo(out))
	out.Close()
	guard.after()
	if failed != nil {
		slices.Sort(failed)
		all = append(all, &cmderr.CommandError{Hosts: failed})
	}
	return errors.Join(append(all, err, output.WriteError(out))...)
}

// hostKeysTo forwards only events about new host keys; the caller reports the rest.
func hostKeysTo(out report.Reporter) report.Reporter {
	return report.Func(func(e report.Event) {
		if e.Kind == report.NewHostKey {
			out.Report(e)
		}
	})
}

// hostEvent returns the event for an unreachable or lost host.
func hostEvent(in *invocation.Invocation, res runner.ExecResult) report.Event {
	e := report.Event{Kind: report.Host, Time: time.Now(), Host: res.Host, Result: report.Unreachable, Err: res.Err, Hint: in.WithName(runner.Hint(res.Err))}
	var he *runner.HostError
	if errors.As(res.Err, &he) {
		e.Err = he.Err
		e.BecomeFailed = !he.Lost && cmderr.Is[*transport.BecomeError](he.Err)
		if he.Lost {
			e.Result = report.Lost
		}
	}
	return e
}
