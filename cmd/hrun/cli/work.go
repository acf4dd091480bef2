package cli

import (
	"cmp"
	"context"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// work is a job with its inputs and its display.
type work struct {
	*runner.Job
	inv     *inventory.Inventory
	recipes []recipes.Recipe
	out     *display
}

// prepare reads the inventory and builds the recipes. A preview stores no secret.
func (p *Program) prepare(ctx context.Context, f *applyFlags, names []string, preview bool) (*work, error) {
	connection := &f.connectionFlags
	if f.listing() { // which needs no passwords
		connection = &connectionFlags{}
	}
	f.recipeDirs = p.sourceDirs(names)
	inv, o, err := p.options(ctx, &f.inventoryFlags, connection)
	if err != nil {
		return nil, err
	}
	w := &work{inv: inv, out: &display{rename: p.renamed}}
	o.Limit, o.Tries, o.Serial, o.MaxFail = f.limit, 1+int(f.retries), f.serial.Batches, f.maxFail.Size
	o.LockWait, o.FactTimeout, o.TaskTimeout = f.lockWait, f.factTimeout, cmp.Or(f.taskTimeout, -1)
	o.Filter, o.AllowDestroy, o.Confirm = f.filter, f.yes, p.confirm(w.out)
	o = p.configured(o)
	if w.recipes, err = p.ready(inv, names, o.Limit); err != nil {
		if f.limit != "" { // a mistyped limit is reported first
			_, mistyped := inv.Match(f.limit)
			err = cmp.Or(mistyped, err)
		}
		return nil, err
	}
	all := p.withStore(w.recipes, f.files, preview)
	if c := runner.New(inv, o); preview {
		w.Job, err = c.Preview(ctx, all...)
	} else {
		w.Job, err = c.Prepare(ctx, all...)
	}
	if err != nil {
		return nil, err
	}
	p.mask(w.Secrets)
	if !f.listing() || len(w.Play().Needs()) == 0 { // roles may read more once they have their facts
		p.last = append(p.last, func() { p.warnOfUnused(inv, names) })
	}
	shown := human.Options{Diff: f.diff, Hosts: w.Hosts(), Tasks: expected(w.Play(), w.Includes)}
	w.out.open = func() reporter { return f.reporter(ctx, p, shown) }
	return w, nil
}
