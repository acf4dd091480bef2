// Package undocmd implements "hrun undo", which takes a run back from the records of its hosts.
package undocmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/apply"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/hostvisit"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/recording"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report/human"
)

type undoFlags struct {
	inventory  flags.Inventory
	connection flags.Connection
	output     output.Flags
	all        *pflag.FlagSet

	limit          string
	check, diff    bool
	yes            bool
	partial, force bool
	serial         apply.Serial
	lockWait       time.Duration
	loginTest      apply.LoginTest
}

// Command returns "hrun undo".
func Command() *cobra.Command {
	var f undoFlags
	cmd := &cobra.Command{
		Use:   "undo RUN|last [-i INVENTORY]",
		Short: "Take a run back, on the hosts that have recorded it",
		Long: `Restore the files, links, directories, owners, modes and units that a run has
changed, and repeat its restarts and reloads. The hosts must have had the
variable hrun_record. RUN is the start of an ID, or "last".

Undo shows its plan, names what it cannot reverse, such as commands, packages
and accounts, and asks. It changes nothing on a host where one of the paths
has changed since. It is a run too, which can be undone. If it is interrupted,
run it again.

It ends with a new login. If that fails, both as the inventory says and as the
undone run has logged in, the host takes the undo back.

For a run in your history, undo uses that run's inventory, and in the same
directory also its flags for connecting. For any other run, pass -i.

` + cmderr.ExitCodes,
		Example: `  hrun undo last --check --diff
  hrun undo last
  hrun undo 3f9a -i hosts.yaml --limit web1`,
		Args:              cobra.MatchAll(flags.AtLeastOne(`missing run; "hrun log" lists them, and "last" is the latest`), cobra.MaximumNArgs(1)),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              invocation.Action(f.run),
	}
	fs := cmd.Flags()
	f.all = fs
	fs.StringVarP(&f.limit, "limit", "l", "", "only undo on hosts that match this `pattern`")
	fs.BoolVarP(&f.check, "check", "C", false, "print what would change, without changing anything")
	fs.BoolVarP(&f.diff, "diff", "D", false, "show full diffs, except of files that may hold secrets")
	fs.BoolVarP(&f.yes, "yes", "y", false, "do not ask for confirmation")
	fs.BoolVar(&f.partial, "partial", false, "leave the tasks that cannot be reversed, and reverse the others, even if the log is cut")
	fs.BoolVar(&f.force, "force", false, "also restore the paths that have changed since, or that the condition of a command reads; their present state is recorded")
	fs.Var(&f.serial, "serial", "number or percentage of hosts to undo at a time (`N|N%[,...]`) (default: 1 if units are stopped, restarted or reloaded, otherwise all)")
	fs.DurationVar(&f.lockWait, "lock-wait", 0, "how long to wait for a host that another run has locked, such as 30s or 5m (default: do not wait)")
	fs.StringVarP(&f.inventory.Connection, "connection", "c", "", "connection `type` of the hosts that set none, such as local")
	f.loginTest.Register(fs, "the undo")
	f.inventory.Need = varsplugins.ForReading
	f.inventory.Register(cmd)
	f.connection.Register(cmd)
	f.output.Register(cmd)
	f.output.RegisterReports(cmd)
	return cmd
}

func (f *undoFlags) run(ctx context.Context, in *invocation.Invocation, args []string) error {
	switch {
	case !hostrecord.IsID(args[0]):
		return cmderr.Usagef(`%q is not the ID of a run; "hrun log" lists them`, args[0])
	case f.lockWait < 0:
		return cmderr.Usagef("--lock-wait %s is negative", f.lockWait)
	case !f.check && !f.yes && !in.OnTerminal():
		return cmderr.Usagef("hrun cannot ask for confirmation without a terminal: review the undo with --check, and then add --yes")
	}
	if err := f.loginTest.Validate(); err != nil {
		return err
	}
	past, err := f.recall(in, args[0])
	if err != nil {
		return err
	}
	f.inventory.OnlyPlaybooks = true // localhost needs no inventory
	f.inventory.RecipeDirs = []string{"."}
	ctx = hostvisit.MaskingStore(ctx)
	inv, o, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	hosts, err := f.hosts(in, inv, past)
	if err != nil {
		return err
	}
	o.LockWait = f.lockWait
	o.FactTimeout = time.Hour // one fact reads all paths of the run
	client := runner.New(inv, in.Config.Adjust(o))
	found, unread := f.search(ctx, in, client, hosts, past)
	if ctx.Err() != nil || len(found.hosts) == 0 {
		return cmp.Or(unread, ctx.Err())
	}
	run, err := found.choose(cmp.Or(past.id, args[0]))
	isGuessed := args[0] == last && past.id == ""
	if err == nil && isGuessed && f.yes && !f.check {
		err = refuseOthers(run, in.Actor())
	}
	if err != nil {
		return errors.Join(unread, err)
	}
	recipe := found.recipe(run.ID)
	recipe.Partial = f.partial
	recipe.Force = f.force
	recipe.Serial = f.serial.Batches
	if !f.output.JSON() && !f.output.JUnit() {
		_ = in.Note("%s", reporttext.Line(heading(run))) // a failure to write shows in the report
	}
	lacking := found.lacking(in, run.ID, past)
	in.HostRecord.UndoneLogin = past.login()
	return errors.Join(unread, lacking, f.undo(ctx, in, client, recipe))
}

// refuseOthers returns an error if someone else started the run.
func refuseOthers(run hostrecord.Run, person string) error {
	if run.Person == person {
		return nil
	}
	return fmt.Errorf("your history has no such run, and the last one on these hosts, %s, was started by %s: name it to undo it",
		run.ID, cmp.Or(run.Person, "a program"))
}

// hosts returns those that may have a record of the run.
func (f *undoFlags) hosts(in *invocation.Invocation, inv *inventory.Inventory, past past) ([]inventory.Host, error) {
	var hosts []inventory.Host
	var err error
	if past.run != nil && f.limit == "" {
		hosts = f.hostsOf(in, inv, past)
	} else {
		hosts, err = f.inventory.Match(in, inv, cmp.Or(f.limit, "all"))
	}
	if len(hosts) == 0 && err == nil {
		return nil, errors.New("the inventory has no host that the run has reached")
	}
	return hosts, err
}

// heading says which run is meant, since "last" or a prefix may be another one than the user thinks.
func heading(run hostrecord.Run) string {
	what := "run " + run.ID
	if len(run.Sources) > 0 {
		what += fmt.Sprintf(" (%s)", joined(run.Sources))
	}
	if run.Person != "" {
		what += " by " + run.Person
	}
	if run.Time.IsZero() {
		return "undo of " + what
	}
	return "undo of " + what + ", started " + run.Time.Local().Format("2006-01-02 15:04")
}

// undo checks or applies the recipe. It is recorded on all hosts, so that it can be undone too.
func (f *undoFlags) undo(ctx context.Context, in *invocation.Invocation, client *runner.Client, recipe undo.Recipe) error {
	in.HostRecord.Always = true
	in.HostRecord.LoginTest = f.loginTest.Within()
	in.HostRecord.Run.Undoes = recipe.Run
	in.HostRecord.Run.Sources = []string{"undo " + recipe.Run}
	job, err := client.Prepare(ctx, recipe)
	if err != nil {
		return err
	}
	shown := human.Options{Hosts: job.Hosts(), Diff: f.diff}
	if !f.check && !f.yes {
		needed, err := f.confirm(ctx, in, job, shown)
		if err != nil || !needed {
			return err
		}
	}
	recorded, err := f.output.Record(ctx, in, recording.Options{
		Hosts: job.Hosts(), Inventory: f.inventory.Files, Extra: f.inventory.Extra, Check: f.check, Diff: f.diff,
	})
	if err != nil {
		return err
	}
	out := output.Opened(f.output.Reporter(ctx, in, shown), in.WithName)
	out.Also = recorded
	if f.check {
		_, err = job.Check(ctx, out)
	} else {
		out.Observe = in.Observe
		_, err = job.Apply(ctx, out)
	}
	return errors.Join(err, out.Close())
}

// confirm shows the plan, and asks unless it is empty or has failed.
func (f *undoFlags) confirm(ctx context.Context, in *invocation.Invocation, job *runner.Job, shown human.Options) (needed bool, err error) {
	out := output.Opened(f.output.Reporter(ctx, in, shown), in.WithName)
	result, err := job.Check(ctx, out)
	err = errors.Join(err, out.Close())
	if err != nil || result.Pending() == nil {
		return false, err
	}
	yes, err := in.Confirm(ctx, "\nMake these changes? [y/N] ")
	if err == nil && !yes {
		return false, errors.New("aborted; nothing was changed")
	}
	return yes, err
}
