package apply

import (
	"cmp"
	"context"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/accept"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// work is a job with its inputs and its display.
type work struct {
	*runner.Job               // nil if playbooks without hosts are only listed
	draft       *recipes.Play // as it was first built; nil once the job runs
	names       []string      // of the recipes, without the playbooks
	inv         *inventory.Inventory
	recipes     []recipes.Recipe
	out         *output.Display
	accepted    *accept.Findings // nil without --accept
	result      runner.Result    // zero until the job has run
}

// prepare reads the inventory and builds the recipes. A preview stores no secret.
func prepare(ctx context.Context, in *invocation.Invocation, f *applyFlags, names []string, preview bool) (*work, error) {
	if err := f.checkPlaybookFlags(in, names); err != nil {
		return nil, err
	}
	connection := &f.connection
	if f.listing() { // which needs no passwords
		connection = &flags.Connection{}
		f.inventory.Need = varsplugins.ForLists
	}
	compiled := slices.DeleteFunc(slices.Clone(names), in.Config.Catalog.IsPlaybook)
	f.inventory.RecipeDirs, f.inventory.OnlyPlaybooks = in.Config.Catalog.SourceDirs(compiled), len(compiled) == 0 && len(names) > 0
	f.inventory.Playbooks = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(compiled, name) })
	inv, o, err := flags.Options(ctx, in, &f.inventory, connection)
	if err != nil {
		return nil, err
	}
	if durable.ClientOf(ctx) != nil && !f.listing() && f.inventory.MayPrompt() {
		return nil, cmderr.Usagef("workers cannot prompt for a vault password; use --vault-password-file, with a file that each worker has")
	}
	w := &work{inv: inv, names: compiled, out: newDisplay(in, f.check)}
	if f.accept != "" && durable.WorkerOf(ctx) == nil { // the client decides the exit code
		w.accepted, err = accept.Read(ctx, f.accept, inv)
		if err != nil {
			return nil, err
		}
	}
	o.Limit, o.Tries, o.Serial, o.MaxFail = f.limit, 1+int(f.retries), f.serial.Batches, f.maxFail.Size
	o.LockWait, o.FactTimeout, o.TaskTimeout = f.lockWait, f.factTimeout, cmp.Or(f.taskTimeout, -1)
	o.Filter, o.AllowDestroy, o.Confirm = f.filter, f.yes, confirm(in, w.out)
	o.StrictCheck = f.exitCode.Strict
	o.BeyondPlan = beyondPlan(in, f, w.out)
	o.StrictPlan = f.strictPlan
	in.HostRecord.RefuseEdited = f.refuseEdited
	o.UndoOnLockout = f.lockout.within()
	in.HostRecord.LoginTest = f.lockout.test.Within()
	o = in.Config.Adjust(o)
	all, err := w.decode(ctx, in, f, names, o.Limit)
	if err != nil {
		if f.limit != "" { // a mistyped limit is reported first
			_, mistyped := inv.Match(f.limit)
			err = cmp.Or(mistyped, err)
		}
		return nil, err
	}
	c := runner.New(inv, o)
	if preview {
		w.Job, err = c.Preview(ctx, all...)
	} else {
		w.Job, err = c.Prepare(ctx, all...)
	}
	if cmderr.Is[*runner.NoHostError](err) && f.inventory.OnlyPlaybooks && f.listing() && !f.listHosts {
		w.draft, err = o.Filter.Build(ctx, nil, inv, nil, all...)
		return w, in.SwitchForRoles(ctx, err)
	}
	if err := in.SwitchForRoles(ctx, err); err != nil {
		return nil, err
	}
	w.draft = w.Play()
	in.Mask(w.Secrets)
	// Roles may read more once they have their facts, which a list and a client never see.
	if !f.listing() && durable.ClientOf(ctx) == nil || len(w.Play().Needs()) == 0 && len(f.inventory.Playbooks) == 0 {
		in.Defer(func() {
			for _, warning := range in.Config.Catalog.Unused(inv, compiled) {
				in.Warn(warning)
			}
		})
	}
	shown := human.Options{Diff: f.diff, Hosts: w.Hosts(), Tasks: expected(w.Play(), w.Includes)}
	if len(f.inventory.Playbooks) > 0 {
		shown.Tasks = 0 // a play finds its tasks as it runs
		_, config := roster.Unwrap(inv.Roster(inventory.Host{})).Config()
		f.output.Slowest = f.output.Slowest || config.Playbook.Profile
	}
	w.out.Open = func() output.Reporter { return f.output.Reporter(ctx, in, shown) }
	nameProject(&in.HostRecord, names, &f.inventory)
	nameOwner(ctx, in, names, &f.inventory, inv)
	in.HostRecord.Prune = f.prune
	in.HostRecord.PrunePaths = f.prunePaths
	if f.listing() || durable.WorkerOf(ctx) != nil { // the client keeps the record
		return w, nil
	}
	return w, w.record(ctx, in, f)
}

// newDisplay returns a display that is not open yet. Unless the command only checks, its events
// decide whether the exit code may deny changes.
func newDisplay(in *invocation.Invocation, check bool) *output.Display {
	out := &output.Display{WithName: in.WithName}
	if !check {
		out.Observe = in.Observe
	}
	return out
}

// Draft builds the named recipes without facts, passwords or connections.
func Draft(ctx context.Context, in *invocation.Invocation, from flags.Inventory, names []string) (*recipes.Play, error) {
	w, err := prepare(ctx, in, &applyFlags{inventory: from, listTags: true}, names, true)
	if err != nil {
		return nil, err
	}
	return w.draft, nil
}
