// Package apply implements "hrun apply" and "hrun plan".
package apply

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
	"github.com/hrun-dev/hrun/cmd/internal/helptext"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

// applyFlags are the flags of apply.
type applyFlags struct {
	inventory  flags.Inventory
	connection flags.Connection
	output     output.Flags

	limit            string
	filter           recipes.Filter
	check, diff      bool
	checkCommands    bool
	exitCode         flags.ExitCode
	accept           string // the file of accepted findings
	assertIdempotent bool
	listHosts        bool
	listTasks        bool
	listTags         bool
	yes              bool
	prune            bool
	prunePaths       hostPaths
	unsigned         bool
	finish           bool
	strictPlan       bool
	refuseEdited     bool
	lockWait         time.Duration
	lockout          lockoutFlags
	retries          flags.Retries
	taskTimeout      time.Duration
	factTimeout      time.Duration
	serial           batches
	maxFail          failures
	syntaxCheck      bool
	playbook         playbook.Playbook // without its files
	planVerbosity    *int              // replaces that of the command line for playbooks; may be nil
}

// Command returns "hrun apply". compiles says that the program accepts directories as
// recipes.
func Command(compiles bool) *cobra.Command { return command(compiles, new(applyFlags)) }

func command(compiles bool, f *applyFlags) *cobra.Command {
	var own string
	if compiles {
		own = " To run your own, name its directory,\nsuch as ./site; it is compiled whenever its source has changed."
	}
	cmd := &cobra.Command{
		Use:   "apply RECIPE|PLAYBOOK... -i INVENTORY | apply PLANFILE",
		Short: "Apply recipes, playbooks or a saved plan to hosts",
		Long: `Bring the hosts of an inventory to the state that the recipes describe. Run
"hrun recipes" to list the recipes.` + own + `

` + helptext.Apply + `

Given a file from "hrun plan -o", apply runs that plan with its original
inventory and parameters. It checks all hosts first, and changes nothing if
any has drifted. Waiting and provisional tasks may make any change that they
need, and apply lists those afterwards; with --strict-plan it asks first. If
another task differs later, apply shows how, and asks whether to finish.
Without a terminal or --finish, the host stops half done, and apply says what
is left and how to finish it.

Plans are signed with the inventory's secret "plan-key", and rejected if
they were altered. Pass -i if the inventory has moved. If the secret does
not exist, pass -i and repeat each -e.

` + cmderr.ExitCodes,
		Example: `  hrun apply hapx -i hosts.yaml --check --diff
  hrun apply hapx -i hosts.yaml --limit 'hapx:!hapx-node02'
  hrun apply site.yml -i hosts --tags web`,
		Args: flags.AtLeastOne("missing recipe name; \"hrun recipes\" lists them"),
	}
	cmd.RunE = invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
		if durable.ClientOf(ctx) != nil || durable.WorkerOf(ctx) != nil {
			return applyDistributed(ctx, in, f, args, cmd.Flags())
		}
		file, err := planAmong(args)
		switch {
		case err != nil:
			return err
		case file != "":
			return applyPlan(ctx, in, f, file, cmd.Flags())
		}
		return applyRecipes(ctx, in, f, args)
	})
	f.inventory.Register(cmd)
	fs := cmd.Flags()
	fs.StringVarP(&f.limit, "limit", "l", "", "only run on hosts that match this `pattern`")
	fs.BoolVarP(&f.check, "check", "C", false, "print what would change, without changing anything")
	fs.BoolVarP(&f.diff, "diff", "D", false, "show full diffs")
	f.exitCode.Register(cmd, "with --check, ")
	addAccept(cmd, f, "with --check, ")
	fs.BoolVar(&f.assertIdempotent, "assert-idempotent", false, "exit 3 if a second run would change something")
	fs.BoolVar(&f.listHosts, "list-hosts", false, "list the hosts of the run, without connecting")
	fs.BoolVar(&f.listTasks, "list-tasks", false, "list stages, hosts, tasks and handlers, without connecting")
	fs.BoolVar(&f.listTags, "list-tags", false, "list the tags of the recipes, without connecting")
	fs.BoolVar(&f.syntaxCheck, "syntax-check", false, "report errors, undefined names and what a playbook needs, without connecting")
	fs.StringVar(&f.playbook.StartAt, "start-at-task", "", "playbooks: skip the tasks before the one with this `name`")
	fs.BoolVar(&f.playbook.Step, "step", false, "playbooks: ask before each task")
	addPlaybookFlags(cmd, f)
	addFilter(cmd, &f.filter)
	addPrune(cmd, f)
	fs.BoolVarP(&f.yes, "yes", "y", false, "do not ask for confirmation before destructive changes")
	fs.BoolVar(&f.unsigned, "unsigned", false, "skip the plan's signature check; an untrusted plan can run programs on this machine")
	fs.BoolVar(&f.finish, "finish", false, "if a task differs from the saved plan once the run is underway, make its change anyway and list it")
	fs.BoolVar(&f.strictPlan, "strict-plan", false, "ask before any change that the saved plan does not show, even of a waiting or provisional task; without a terminal, refuse it")
	fs.DurationVar(&f.lockWait, "lock-wait", 0, "how long to wait for a host that another run has locked, such as 30s or 5m (default: do not wait)")
	f.lockout.register(fs)
	addRefuseEdited(cmd, f)
	fs.Var(&f.serial, "serial", "number or percentage of hosts to run at a time in each stage (`N|N%[,...]`), such as 1,25%; the last value repeats. Ignored by stages with their own batches or a rolling update")
	fs.Var(&f.maxFail, "max-fail-percentage", "stop once more than `N` percent of a stage's hosts have failed or are unreachable; 0 stops at the first failure. Recipes can override it (default: 0 with --serial, otherwise no limit)")
	fs.Var(&f.retries, "retries", "`number` of times to retry a failed task, starting after one second. Recipes can override it")
	fs.DurationVar(&f.taskTimeout, "task-timeout", time.Hour, "time limit for each script on a host; 0 means no limit. Recipes can override it")
	flags.AddFactTimeout(cmd, &f.factTimeout)
	f.connection.Register(cmd)
	f.output.Register(cmd)
	f.output.RegisterReports(cmd)
	f.output.RegisterSlowest(cmd)
	return cmd
}

func addRefuseEdited(cmd *cobra.Command, f *applyFlags) {
	cmd.Flags().BoolVar(&f.refuseEdited, "refuse-edited", false, "stop a host at a change of a path that was edited there since a run last changed it; needs hrun_record")
}

// addAccept adds --accept. When starts its help.
func addAccept(cmd *cobra.Command, f *applyFlags, when string) {
	cmd.Flags().StringVar(&f.accept, "accept", "", when+"keep the known findings that this YAML `file` lists from affecting the exit code")
	_ = cmd.MarkFlagFilename("accept", "yml", "yaml")
}

// validate returns an error for conflicting or out-of-range flags.
func (f *applyFlags) validate() error {
	switch {
	case f.check && f.assertIdempotent:
		return cmderr.Usagef("--assert-idempotent cannot be combined with --check; use --exit-code to test for pending changes")
	case f.prunes() && (f.playbook.StartAt != "" || f.playbook.Step):
		return cmderr.Usagef("--prune needs a full run, so it cannot be combined with --start-at-task or --step")
	case f.finish && f.strictPlan:
		return cmderr.Usagef("choose one of --finish and --strict-plan")
	case f.listHosts && f.listTasks:
		return cmderr.Usagef("choose one of --list-hosts and --list-tasks")
	case f.listTags && (f.listHosts || f.listTasks || f.output.JSON()):
		return cmderr.Usagef("--list-tags cannot be combined with another list or with --output json")
	case f.syntaxCheck && (f.listHosts || f.listTasks || f.listTags):
		return cmderr.Usagef("--syntax-check cannot be combined with a list")
	case f.exitCode.Given() != "" && !f.check:
		return cmderr.Usagef("%s requires --check; use --assert-idempotent to test a run that makes changes", f.exitCode.Given())
	case f.exitCode.Strict && !f.check:
		return cmderr.Usagef("--strict-check requires --check")
	case f.accept != "" && !f.check:
		return cmderr.Usagef("--accept requires --check")
	case f.checkCommands && !f.check && !f.assertIdempotent:
		return cmderr.Usagef("--check-commands requires --check or --assert-idempotent")
	case f.output.JSON() && (f.listHosts || f.listTasks):
		return cmderr.Usagef("--list-hosts and --list-tasks print text; remove --output json")
	case f.listing() && f.output.Reports():
		return cmderr.Usagef("--report and --output junit describe a run, and cannot be combined with a list or --syntax-check")
	case f.taskTimeout < 0:
		return cmderr.Usagef("--task-timeout %s is negative", f.taskTimeout)
	case f.factTimeout <= 0:
		return cmderr.Usagef("--fact-timeout %s must be positive", f.factTimeout)
	case f.lockWait < 0:
		return cmderr.Usagef("--lock-wait %s is negative", f.lockWait)
	}
	return f.lockout.validate()
}

func applyRecipes(ctx context.Context, in *invocation.Invocation, f *applyFlags, names []string) error {
	if err := f.validate(); err != nil {
		return err
	}
	if err := f.lockout.requireUse(f.prunes()); err != nil {
		return err
	}
	if f.unsigned {
		return cmderr.Usagef("--unsigned requires a plan file, and %s is not one", names[0])
	}
	if f.finish {
		return cmderr.Usagef("--finish requires a plan file, and %s is not one", names[0])
	}
	if f.strictPlan {
		return cmderr.Usagef("--strict-plan requires a plan file, and %s is not one", names[0])
	}
	if err := in.SwitchProgram(ctx, names); err != nil {
		return err
	}
	if err := f.inventory.Configure(ctx, in); err != nil {
		return err
	}
	if len(names) == 1 {
		if err := checkMistypedPlan(in, names[0], len(f.inventory.Files) > 0 || in.Config.Inventory != nil); err != nil {
			return err
		}
	}
	ctx, callbacks := withPlugins(f.building(ctx), in, f, false)
	if f.syntaxCheck {
		return checkSyntax(ctx, in, f, names)
	}
	w, err := prepare(ctx, in, f, names, f.check || f.listing())
	if err != nil {
		return err
	}
	switch {
	case f.listHosts:
		return in.PrintList(w.Hosts())
	case f.listTags:
		return printTags(in, w.draft)
	case f.listTasks:
		return printTasks(in, w.draft, func(host string) bool { return w.Job != nil && w.Includes(host) })
	}
	// A health check of only some hosts could pass by mistake.
	changes := slices.ContainsFunc(w.draft.Stages, func(s *recipes.Stage) bool { return !s.ReadOnly() })
	err = callbacks.around(ctx, w, names, f.check, func() error { return w.run(ctx, f) })
	if err != nil && changes && !f.output.JSON() {
		w.suggestRerun(ctx, in, f, err)
	}
	return err
}

// listing reports whether the command only lists, without contacting hosts.
func (f *applyFlags) listing() bool { return f.listHosts || f.listTasks || f.listTags || f.syntaxCheck }

// run checks or applies the job, and reports it.
func (w *work) run(ctx context.Context, f *applyFlags) (err error) {
	defer func() { err = errors.Join(err, w.out.Close()) }()
	w.draft = nil // the job builds its play again, and both may be large
	switch {
	case durable.WorkerOf(ctx) != nil: // one pass, which is a check if the client asks for that
		_, err = w.Apply(ctx)
	case f.check:
		w.result, err = w.Check(ctx, w.accepted.Before(w.out))
	case f.assertIdempotent:
		w.result, err = applyAndCheck(ctx, w.Job, w.out)
	default:
		w.result, err = w.Apply(ctx, w.out)
	}
	if err != nil {
		return err
	}
	if hosts := w.result.Pending(); hosts != nil && f.assertIdempotent {
		return &cmderr.PendingError{Hosts: hosts, Second: true}
	}
	return f.exitCode.Err(w.accepted.Without(w.result))
}
