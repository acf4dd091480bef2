package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// A flow's commands share a round trip if the flow is certain to reach each of them once the
// earlier ones have succeeded. The tasks between them are in sync, and the chain guards
// that. The flow then comes to these steps as usual, and finds them done.

const (
	maxCommands = 64 // in a chain; if one fails, the rest was sent in vain
	maxGuards   = 16 // between two commands; more cost the host more than a round trip saves
)

// commandChain collects the steps that follow a command in its round trip. The zero value
// accepts none.
type commandChain struct {
	open   bool
	items  []*item // up to the last command
	guards []*item // after it
	count  int     // of the commands
}

// chainAfter returns the chain that starts with a plan.
func (d *driver) chainAfter(p plan) *commandChain {
	return &commandChain{open: !d.Check() && p.chains()}
}

// chains reports whether the plan is a command whose exit status is all that matters. On a worker, each
// runs alone: a stopping worker could not hold back the rest of a chain, and a takeover would be in doubt about it.
func (p plan) chains() bool {
	return p.err == nil && p.change.Always && p.item.step.Chains && !p.item.step.DryRun && p.item.tries() == 1 && p.item.owner.mirror == nil
}

// add reports whether the plan of the flow's next step has joined the chain. If not, no
// later one does.
func (c *commandChain) add(p plan, how program.Confidence) bool {
	switch {
	case !c.open || how != program.Certain:
		c.open = false
	case p.chains() && c.count < maxCommands:
		c.items, c.guards = append(append(c.items, c.guards...), p.item), nil
		c.count++
	case p.inSync() && len(c.guards) < maxGuards:
		c.guards = append(c.guards, p.item)
	default:
		c.open = false
	}
	return c.open
}

// enlist makes the items of a chain ready to run.
func (d *driver) enlist(c *commandChain) []*item {
	for _, it := range c.items {
		it.held, it.early = &held{}, true
		d.host.events.Mask.AddTask(it.task)
		d.host.list(it)
	}
	return c.items
}

// keep remembers which of the enlisted items are done. The others never run, unless the
// flow asks for them.
func (d *driver) keep(enlisted []*item) {
	for _, it := range enlisted {
		switch {
		case it.reported:
			d.done = append(d.done, it)
		case it.lastErr != nil || d.host.applying.Load() == it: // [Host.Fail] reports it
			it.held = nil
		default:
			it.reported = true
		}
	}
}

// take returns the item that an earlier chain has done for the same step, or nil.
func (d *driver) take(it *item) *item {
	i := slices.IndexFunc(d.done, func(done *item) bool { return done.step.ID == it.step.ID })
	if i < 0 {
		return nil
	}
	done := d.done[i]
	d.done = slices.Delete(d.done, i, i+1)
	if done.guarded() && (done.probeKey() != it.probeKey() || !it.planFrom(done.seen.Stdout).inSync()) {
		return nil
	}
	return done
}

// guarded reports whether an item of a chain was only found to be in sync.
func (it *item) guarded() bool { return it.held.event.Result == report.OK }

// reportRest reports the commands that have run although the flow has ended before it came
// to them, as it does if the run is canceled.
func (d *driver) reportRest(failed bool) {
	for _, it := range slices.DeleteFunc(d.done, (*item).guarded) {
		s := it.step
		d.held = []held{*it.held}
		_ = d.Report(program.Verdict{ // the flow's own error decides what becomes of the host
			ID: s.ID, Title: s.Title, Handler: s.Handles, Hidden: s.Hidden,
			Changed: !s.Harmless, Err: it.held.event.Err, Rescued: !failed,
		})
	}
	d.done = nil
}
