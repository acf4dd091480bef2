package cli

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// applyFlags are the flags of apply.
type applyFlags struct {
	inventoryFlags
	connectionFlags
	outputFlags

	limit            string
	filter           recipes.Filter
	check, diff      bool
	exitCode         bool
	assertIdempotent bool
	listHosts        bool
	listTasks        bool
	listTags         bool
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
	var own string
	if p.Compile {
		own = " To run your own, name its directory,\nsuch as ./site; it is compiled whenever its source has changed."
	}
	cmd := &cobra.Command{
		Use:   "apply RECIPE... -i INVENTORY | apply PLANFILE",
		Short: "Apply recipes or a saved plan to hosts",
		Long: `Bring the hosts of an inventory to the state that the recipes describe. Run
"hrun recipes" to list the recipes.` + own + `

--check prints what would change, and changes nothing. --assert-idempotent
follows a run that made changes with a check, which must find nothing to do;
the recap counts anything that it finds as planned.

If a recipe would destroy data, apply asks for confirmation before it starts.
Without a terminal, you must pass --yes.

Given a file from "hrun plan -o", apply runs that plan with its original
inventory and parameters. It checks all hosts first, and changes nothing if
any has drifted. Each change is compared with the plan again just before it
is applied. Tasks that were waiting could not be planned, and may make any
change that they need.

Plans are signed with the inventory's secret "plan-key", and rejected if
they were altered. Pass -i if the inventory has moved. If the secret does
not exist, pass -i and repeat each -e.

` + exitCodes,
		Example: `  hrun apply recipes/hapx -i hosts.yaml --check --diff
  hrun apply recipes/hapx -i hosts.yaml --limit 'hapx:!hapx-node02'`,
		Args:              atLeastOne("missing recipe name; \"hrun recipes\" lists them"),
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
	fs.StringVarP(&f.limit, "limit", "l", "", "only run on hosts that match this `pattern`")
	fs.BoolVarP(&f.check, "check", "C", false, "print what would change, without changing anything")
	fs.BoolVarP(&f.diff, "diff", "D", false, "show full diffs")
	fs.BoolVar(&f.exitCode, "exit-code", false, "with --check, exit 3 if changes are pending")
	fs.BoolVar(&f.assertIdempotent, "assert-idempotent", false, "exit 3 if a second run would change something")
	fs.BoolVar(&f.listHosts, "list-hosts", false, "list the hosts of the run, without connecting")
	fs.BoolVar(&f.listTasks, "list-tasks", false, "list stages, hosts, tasks and handlers, without connecting")
	fs.BoolVar(&f.listTags, "list-tags", false, "list the tags of the recipes, without connecting")
	addFilter(cmd, &f.filter)
	fs.BoolVarP(&f.yes, "yes", "y", false, "do not ask for confirmation before destructive changes")
	fs.BoolVar(&f.unsigned, "unsigned", false, "skip the plan's signature check; an untrusted plan can run programs on this machine")
	fs.DurationVar(&f.lockWait, "lock-wait", 0, "how long to wait for a host that another run has locked, such as 30s or 5m (default: do not wait)")
	fs.Var(&f.serial, "serial", "number or percentage of hosts to run at a time in each stage (`N|N%[,...]`), such as 1,25%; the last value repeats. Ignored by stages with their own batches or a rolling update")
	fs.Var(&f.maxFail, "max-fail-percentage", "stop once more than `N` percent of a stage's hosts have failed or are unreachable; 0 stops at the first failure. Recipes can override it (default: 0 with --serial, otherwise no limit)")
	fs.Var(&f.retries, "retries", "`number` of times to retry a failed task, starting after one second. Recipes can override it")
	fs.DurationVar(&f.taskTimeout, "task-timeout", time.Hour, "time limit for each script on a host; 0 means no limit. Recipes can override it")
	addFactTimeout(cmd, &f.factTimeout)
	f.connectionFlags.add(cmd)
	f.outputFlags.add(cmd)
	return cmd
}

// contradiction returns an error for conflicting or out-of-range flags.
func (f *applyFlags) contradiction() error {
	switch {
	case f.check && f.assertIdempotent:
		return usagef("--assert-idempotent cannot be combined with --check; use --exit-code to test for pending changes")
	case f.listHosts && f.listTasks:
		return usagef("choose one of --list-hosts and --list-tasks")
	case f.listTags && (f.listHosts || f.listTasks || f.json()):
		return usagef("--list-tags cannot be combined with another list or with --output json")
	case f.exitCode && !f.check:
		return usagef("--exit-code requires --check; use --assert-idempotent to test a run that makes changes")
	case f.json() && (f.listHosts || f.listTasks):
		return usagef("--list-hosts and --list-tasks print text; remove --output json")
	case f.taskTimeout < 0:
		return usagef("--task-timeout %s is negative", f.taskTimeout)
	case f.factTimeout <= 0:
		return usagef("--fact-timeout %s must be positive", f.factTimeout)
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
		return usagef("--unsigned requires a plan file, and %s is not one", names[0])
	}
	if err := p.switchProgram(ctx, names); err != nil {
		return err
	}
	if err := f.configure(ctx, p); err != nil {
		return err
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
	case f.listTags:
		return p.printTags(w.Play())
	case f.listTasks:
		return p.printTasks(w.Play(), w.Includes)
	}
	return w.run(ctx, f)
}

// listing reports whether the command only lists, without contacting hosts.
func (f *applyFlags) listing() bool { return f.listHosts || f.listTasks || f.listTags }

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
