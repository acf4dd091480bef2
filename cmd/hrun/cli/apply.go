package cli

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// applyFlags are the flags of apply.
type applyFlags struct {
	inventoryFlags
	connectionFlags
	outputFlags

	limit            string
	check, diff      bool
	exitCode         bool
	assertIdempotent bool
	listHosts        bool
	listTasks        bool
	yes              bool
	unsigned         bool
	lockWait         time.Duration
	retries          retries
	taskTimeout      time.Duration
	factTimeout      time.Duration
	serial           batches
	maxFail          failures
}

func (p *Program) apply() *cobra.Command {
	var f applyFlags
	cmd := &cobra.Command{
		Use:   "apply RECIPE... -i INVENTORY | apply PLANFILE",
		Short: "Bring hosts to the described state",
		Long: `apply brings the hosts of an inventory to the state that recipes describe. "hrun
recipes" lists them.

With --check nothing is changed: it prints what would be. With
--assert-idempotent, a run that changed something is followed by a check, which
must find nothing left to change; the recap counts what it finds as planned.

Where a recipe destroys what cannot be had again, such as machines with their
data, it is asked on the terminal before anything is done. Without a terminal, the
run is refused unless there is --yes.

A single argument that is the path of a file written by "hrun plan -o" is that
plan, carried out with the inventory and the parameters that it was made with.
All hosts are looked at first: where anything is not as it was then, nothing is
changed anywhere. A change that turns out otherwise when its turn comes is
refused. Tasks that were waiting were said to be unknown, and may do what comes
out. A plan is signed with the secret "plan-key" of its inventory, and refused if it
was altered. Name the inventory with -i if it has moved, or if there is no such
secret; in the second case repeat each -e, too.

` + exitCodes,
		Example: `  hrun apply recipes/hapx -i hosts.yaml --check --diff
  hrun apply recipes/hapx -i hosts.yaml --limit 'hapx:!hapx-node02'`,
		Args:              atLeastOne("which recipe? \"hrun recipes\" lists them"),
		ValidArgsFunction: p.completeRecipes,
	}
	cmd.RunE = p.do(func(ctx context.Context, args []string) error {
		file, err := planAmong(args)
		switch {
		case err != nil:
			return err
		case file != "":
			return p.applyPlan(ctx, &f, file, cmd.Flags())
		}
		return p.applyRecipes(ctx, &f, args)
	})
	f.inventoryFlags.add(cmd)
	fs := cmd.Flags()
	fs.StringVarP(&f.limit, "limit", "l", "", "only the hosts that match this `pattern`")
	fs.BoolVarP(&f.check, "check", "C", false, "change nothing, print what would change")
	fs.BoolVarP(&f.diff, "diff", "D", false, "print every difference in full")
	fs.BoolVar(&f.exitCode, "exit-code", false, "with --check, exit 3 if changes are pending")
	fs.BoolVar(&f.assertIdempotent, "assert-idempotent", false, "exit 3 if a second run would change something")
	fs.BoolVar(&f.listHosts, "list-hosts", false, "print the hosts that a run would work on, contact none")
	fs.BoolVar(&f.listTasks, "list-tasks", false, "print stages, hosts, tasks and handlers, contact no host")
	fs.BoolVarP(&f.yes, "yes", "y", false, "agree to what the recipes destroy, which is asked otherwise")
	fs.BoolVar(&f.unsigned, "unsigned", false, "apply a plan without checking its signature: it can run programs on this machine")
	fs.DurationVar(&f.lockWait, "lock-wait", 0, "how long to wait for another run on a host, such as 30s or 5m (default not at all)")
	fs.Var(&f.serial, "serial", "take so many hosts at a time (`N|N%[,...]`) through each stage; the last number repeats, as in 1,25%. A stage that says itself how many, or in which hosts take turns, does as the recipe says")
	fs.Var(&f.maxFail, "max-fail-percentage", "end the run once more than `N` percent of the hosts of a stage have failed or were unreachable; 0 stops at the first (default: 0 with --serial, otherwise never). A stage that says itself how many does as the recipe says")
	fs.Var(&f.retries, "retries", "try a task that fails up to this `number` of times more, unless the recipe says how often; the first time after a second")
	fs.DurationVar(&f.taskTimeout, "task-timeout", time.Hour, "end a script that takes longer on a host, unless the recipe gives the task a limit; 0 waits for ever")
	addFactTimeout(cmd, &f.factTimeout)
	f.connectionFlags.add(cmd)
	f.outputFlags.add(cmd)
	return cmd
}

// contradiction reports flags that make no sense together.
func (f *applyFlags) contradiction() error {
	switch {
	case f.check && f.assertIdempotent:
		return usagef("--assert-idempotent changes hosts and --check does not; to test for pending changes there is --exit-code")
	case f.listHosts && f.listTasks:
		return usagef("choose one of --list-hosts and --list-tasks")
	case f.exitCode && !f.check:
		return usagef("--exit-code goes with --check; to test a run that changes hosts there is --assert-idempotent")
	case f.json() && (f.listHosts || f.listTasks):
		return usagef("--list-hosts and --list-tasks print text; leave out --output json")
	case f.taskTimeout < 0:
		return usagef("--task-timeout %s is negative", f.taskTimeout)
	case f.factTimeout <= 0:
		return usagef("--fact-timeout %s is not more than 0", f.factTimeout)
	case f.lockWait < 0:
		return usagef("--lock-wait %s is negative", f.lockWait)
	}
	return nil
}

func (p *Program) applyRecipes(ctx context.Context, f *applyFlags, names []string) error {
	if err := f.contradiction(); err != nil {
		return err
	}
	if f.unsigned {
		return usagef("--unsigned is for a plan, and %s is none", names[0])
	}
	if len(names) == 1 {
		if err := p.meantAsPlan(names[0], len(f.files) > 0 || p.Inventory != nil); err != nil {
			return err
		}
	}
	w, err := p.prepare(ctx, f, names, f.check || f.listing())
	if err != nil {
		return err
	}
	switch {
	case f.listHosts:
		return p.printHosts(w.Hosts())
	case f.listTasks:
		return p.printTasks(w.Play(), w.Includes)
	}
	return w.run(ctx, f)
}

// listing tells whether no host is to be contacted.
func (f *applyFlags) listing() bool { return f.listHosts || f.listTasks }

// run checks or applies the job, and reports it.
func (w *work) run(ctx context.Context, f *applyFlags, also ...report.Reporter) (err error) {
	defer func() { err = errors.Join(err, w.out.close()) }()
	var result runner.Result
	switch {
	case f.check:
		result, err = w.Check(ctx, append(also, w.out)...)
	case f.assertIdempotent:
		result, err = applyAndCheck(ctx, w.Job, w.out)
	default:
		result, err = w.Apply(ctx, w.out)
	}
	if hosts := result.Pending(); err == nil && hosts != nil && (f.exitCode || f.assertIdempotent) {
		return &PendingError{Hosts: hosts, Second: f.assertIdempotent}
	}
	return err
}
