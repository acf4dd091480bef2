// Package handlerscmd implements "hrun handlers", which lists and drops the pending handlers of hosts.
package handlerscmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/hostvisit"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/recording"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

type handlersFlags struct {
	inventory  flags.Inventory
	connection flags.Connection
	output     output.Flags

	drop     []string
	yes      bool
	lockWait time.Duration
}

// Command returns "hrun handlers".
func Command() *cobra.Command {
	var f handlersFlags
	cmd := &cobra.Command{
		Use:   "handlers [PATTERN] -i INVENTORY [--drop NAME]",
		Short: "List the pending handlers of hosts, or drop one",
		Long: `List the handlers that failed or interrupted runs have left pending on the
hosts that match a pattern (default all). The next run of their recipe runs them.

--drop forgets one without running it, so do its work by hand if it is still
needed. It asks first, and takes the host's lock.

Each account has its own pending handlers. With -b, this covers both those of the
login user and those of root.

` + cmderr.ExitCodes,
		Example: `  hrun handlers web -i hosts.yaml -b
  hrun handlers web1 -i hosts.yaml -b --drop 'Restart the pooler'`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              invocation.Action(f.run),
	}
	fs := cmd.Flags()
	fs.StringArrayVar(&f.drop, "drop", nil, "drop the pending handler of this `name`, as it is listed (repeatable)")
	fs.BoolVarP(&f.yes, "yes", "y", false, "do not ask before dropping")
	fs.DurationVar(&f.lockWait, "lock-wait", 0, "how long --drop waits for a host that another run has locked (default: do not wait)")
	fs.StringVarP(&f.inventory.Connection, "connection", "c", "", "connection `type` of the hosts that set none, such as local")
	f.inventory.Register(cmd)
	f.connection.Register(cmd)
	f.output.Register(cmd)
	return cmd
}

func (f *handlersFlags) run(ctx context.Context, in *invocation.Invocation, args []string) error {
	switch {
	case f.lockWait < 0:
		return cmderr.Usagef("--lock-wait %s is negative", f.lockWait)
	case len(f.drop) > 0 && len(args) == 0:
		return cmderr.Usagef("--drop needs a host pattern, such as all")
	case len(f.drop) > 0 && !f.yes && !in.OnTerminal():
		return cmderr.Usagef("hrun cannot ask for confirmation without a terminal: to drop the handler, add --yes")
	}
	f.inventory.OnlyPlaybooks, f.inventory.RecipeDirs = true, []string{"."} // localhost needs no inventory
	f.inventory.Need = varsplugins.ForLogins
	ctx = hostvisit.MaskingStore(ctx)
	inv, o, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	hosts, err := f.inventory.Match(in, inv, append(args, "all")[0])
	if err != nil {
		return err
	}
	o.LockWait = f.lockWait
	client := runner.New(inv, in.Config.Adjust(o))
	found, unread := f.find(ctx, in, client, hosts)
	if len(f.drop) == 0 {
		return errors.Join(unread, f.print(in, found, hosts, unread == nil))
	}
	if ctx.Err() != nil {
		return unread
	}
	chosen, err := choose(found, f.drop)
	if err == nil && !f.yes {
		err = confirm(ctx, in, chosen)
	}
	if err == nil {
		err = f.dropAll(ctx, in, client, hosts, chosen)
	}
	return errors.Join(unread, err)
}

// find returns the pending handlers of the hosts that answer, and reports the others.
func (f *handlersFlags) find(ctx context.Context, in *invocation.Invocation, client *runner.Client, hosts []inventory.Host) ([]pending, error) {
	var found findings
	job, err := client.Preview(ctx, visit{"list pending handlers", hosts, found.add})
	if err != nil {
		return nil, err
	}
	in.Mask(job.Secrets)
	out := output.Opened(f.output.AdHoc(in, job.Hosts()), in.WithName)
	_, err = job.Check(ctx, report.Func(func(e report.Event) {
		if e.Kind != report.Done {
			out.Report(e)
		}
	}))
	return found.sorted(), errors.Join(err, out.Close())
}

// choose returns the handlers that have one of the names, each of which must be pending somewhere.
func choose(found []pending, names []string) ([]pending, error) {
	var known []string
	for _, p := range found {
		known = append(known, p.name)
	}
	for _, name := range names {
		if slices.Contains(known, name) {
			continue
		}
		if near := spelling.Nearest(name, known); near != "" {
			return nil, fmt.Errorf("no pending handler is named %q%s", name, spelling.Suggestion(near))
		}
		return nil, fmt.Errorf(`no pending handler is named %q; "hrun handlers" without --drop lists them, and with -b also those of root`, name)
	}
	return slices.DeleteFunc(found, func(p pending) bool { return !slices.Contains(names, p.name) }), nil
}

func confirm(ctx context.Context, in *invocation.Invocation, chosen []pending) error {
	yes, err := in.Confirm(ctx, table(chosen)+"No later run will do this work, unless a task notifies it again.\nDrop it? [y/N] ")
	if err == nil && !yes {
		return errors.New("aborted; nothing was changed")
	}
	return err
}

// dropAll is a run like any other: it takes the locks, and is recorded.
func (f *handlersFlags) dropAll(ctx context.Context, in *invocation.Invocation, client *runner.Client, hosts []inventory.Host, chosen []pending) error {
	names := map[string][]string{}
	for _, p := range chosen {
		names[p.host] = append(names[p.host], p.name)
	}
	hosts = slices.DeleteFunc(slices.Clone(hosts), func(h inventory.Host) bool { return names[h.Name] == nil })
	job, err := client.Prepare(ctx, visit{"drop pending handlers", hosts, dropping(names)})
	if err != nil {
		return err
	}
	recorded, err := f.output.Record(ctx, in, recording.Options{Hosts: job.Hosts(), Inventory: f.inventory.Files, Extra: f.inventory.Extra})
	if err != nil {
		return err
	}
	out := output.Opened(f.output.Reporter(ctx, in, human.Options{Hosts: job.Hosts()}), in.WithName)
	_, err = job.Apply(ctx, recorded, out)
	return errors.Join(err, out.Close())
}
