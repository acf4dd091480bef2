package converge

import (
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// A flow hands over one step at a time, which would cost a round trip for each change:
//
//	- copy: {src: a.conf, dest: /etc/a.conf}
//	- copy: {src: b.conf, dest: /etc/b.conf}
//	- command: app validate
//
// So the later commands and edits join the chain of the first, if the lookahead is certain that the flow
// reaches them once the earlier ones have succeeded. An edit is a change to one path. Tasks in between must
// be in sync, and the chain guards that. The flow then comes to these steps as usual, and finds them done.
//
// Invariant: the host runs nothing that the flow would not have run, and every change that it has made is
// reported, even if the flow ends first. See TestChainsChangeNoResult and TestChainsOfEditsChangeNoResult.

// A chain is limited, since the rest of it is wasted if a link fails.
const (
	maxCommands = 64
	maxBytes    = 8 << 20 // of the scripts
	maxGuards   = 16      // between two changes; more cost the host more than a round trip saves
)

// flowChain collects the steps that follow a change in its round trip. The zero value accepts none.
type flowChain struct {
	open   bool    // further steps may join
	items  []*item // the steps up to the last change
	guards []*item // the steps in sync since the last change, which only join if another change follows

	position  []int                                  // that of the chain's first step
	runsAhead func(*program.Step, program.Edit) bool // whether a step at a later position may join; nil means none

	lacksInStartAccount func([]program.Marker) bool // see [markerStore.lacksInStartAccount]

	replies    *replyHistory // nil unless the chain speculates on replies; see lookahead_replies.go
	speculated int           // how many replies it has speculated on

	commands, bytes int         // so far; see [maxCommands] and [maxBytes]
	wide            bool        // a change may have altered anything
	edited          pathSet     // the paths that it edits on the host
	altered         alterations // what its edits may alter on the control node

	sources       []source // those of the steps that follow a command; see lookahead_sources.go
	writesSources bool     // its commands may write files of the control node
}

// chainAfter returns the chain that starts with a plan.
func (d *driver) chainAfter(p plan) *flowChain {
	s := p.item.step
	c := &flowChain{
		open:                !d.Check() && p.chains(),
		position:            s.Ordering().Position,
		lacksInStartAccount: d.store.lacksInStartAccount,
		writesSources:       d.host.mayHaveSources(),
	}
	p.item.edit = nil
	p.item.reply = nil
	if !c.open {
		return c
	}
	c.runsAhead = d.granted.covers
	if s.Ordering().Free {
		c.runsAhead = func(*program.Step, program.Edit) bool { return true }
	}
	if c.position == nil || !d.mayRunAhead() {
		c.runsAhead = nil
	}
	c.note(p)
	return c
}

// chains reports whether the host can tell that the plan's change has succeeded: it is a command, whose exit status
// is all that matters, or an edit. On a worker, each runs alone: a stopping worker could not hold back the rest
// of a chain, and a takeover would be in doubt about it.
func (p plan) chains() bool {
	it := p.item
	isEdit := it.step.Ordering().Edit != nil && !p.change.Empty()
	hostVerifies := p.err == nil && (p.change.Always || isEdit)
	runsOnce := !it.step.DryRun && it.tries() == 1
	return hostVerifies && runsOnce && it.step.Chains && it.owner.mirror == nil && !p.onlyRestored()
}

func (p plan) edit() (e program.Edit, ok bool) {
	if describe := p.item.step.Ordering().Edit; describe != nil && p.from != "" {
		return describe(p.from)
	}
	return e, false
}

// note accounts for a change that is part of the chain.
func (c *flowChain) note(p plan) {
	e, ok := p.edit()
	if !ok || e.Wide {
		c.wide = true
		c.runsAhead = nil
		c.writesSources = c.writesSources || !p.onlyReads()
		c.commands++
	}
	for _, s := range p.change.Steps {
		c.bytes += len(s.Do)
	}
	c.open = p.change.Always || ok && e.Status != ""
	if !ok {
		return
	}
	p.item.edit = &e
	c.altered.add(e)
	c.edited.add(ancestry(e.Path), !e.Directory)
}

// outdates reports whether the chain alters what an edit was planned from. Its guard would fail.
func (c *flowChain) outdates(e program.Edit) bool {
	return slices.ContainsFunc(e.Names, func(name string) bool { return c.edited.overlaps(ancestry(name)) })
}

// expected returns the plan that a step will have once the chain has created its directory.
func (c *flowChain) expected(p plan) plan {
	if e, ok := p.edit(); ok && c.open && p.hasExpected() && c.edited.all[path.Dir(e.Path)] {
		return p.planExpected()
	}
	return p
}

// add reports whether the plan of the flow's next step has joined the chain. If not, no
// later one does.
func (c *flowChain) add(p plan, how program.Confidence) bool {
	switch {
	case !c.open || how != program.Certain || !c.admits(p):
	case p.chains() && p.change.Upload() == nil && c.commands < maxCommands && c.bytes < maxBytes:
		c.items = append(append(c.items, c.guards...), p.item)
		c.guards = nil
		c.note(p)
		return true
	case p.inSync() && len(c.guards) < maxGuards:
		c.guards = append(c.guards, p.item)
		return true
	}
	c.open = false
	return false
}

// admits reports whether a step is the same now as after the chain, and may run before it is due.
func (c *flowChain) admits(p plan) bool {
	s := p.item.step
	e, ok := p.edit()
	switch {
	case p.item.started != nil && p.inSync(): // it will count as changed
		return false
	case s.Ordering().Edit != nil && !p.change.Empty() && c.lacksInStartAccount(p.item.notify): // that happens only before a chain
		return false
	case ok && c.outdates(e):
		return false
	case len(c.sources) > 0 && !p.onlyReads():
		return false
	case c.altered.concern(s.Ordering().Sources):
		return false
	case len(s.Ordering().Sources) > 0 && c.wide:
		watched := c.watch(p)
		if !watched {
			return false
		}
	}
	if slices.Equal(s.Ordering().Position, c.position) {
		return true
	}
	return ok && c.runsAhead != nil && !e.Wide && c.runsAhead(s, e)
}

// listChain makes the items of a chain ready to run, and returns the other items that are to be probed after it.
func (d *driver) listChain(c *flowChain, due []*item) []*item {
	h := d.host
	verified := map[int]bool{}
	for _, it := range c.items {
		it.held = &held{}
		it.early = true
		h.events.Mask.AddTask(it.task)
		if it.edit == nil {
			h.list(it)
			continue
		}
		h.probes.hold(it)
		verified[it.id] = true
	}
	return slices.DeleteFunc(due, func(it *item) bool { return verified[it.id] })
}

// resume takes over what a chain has left of the same step without finishing it.
func (it *item) resume(old *item) {
	if !old.early || old.step.ID != it.step.ID || old.result.Changed || old.result.Err != nil {
		return
	}
	it.declines = old.declines
	if old.started != nil {
		it.started = new(*old.started)
		it.started.item = it
	}
}

// keepDone remembers which of the chained items are done. The others never run, unless the flow asks for them.
func (d *driver) keepDone(listed []*item) {
	for _, it := range listed {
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

// takeDone returns the item that an earlier chain has done for the same step, or nil.
func (d *driver) takeDone(it *item) *item {
	d.done = slices.DeleteFunc(d.done, func(done *item) bool { return done.discarded })
	i := slices.IndexFunc(d.done, func(done *item) bool { return done.step.ID == it.step.ID })
	if i < 0 {
		return nil
	}
	done := d.done[i]
	d.done = slices.Delete(d.done, i, i+1)
	d.window.used++
	if done.guarded() && (done.probeKey() != it.probeKey() || !it.planFrom(done.seen.Stdout).inSync()) {
		return nil
	}
	return done
}

// guarded reports whether an item of a chain was only found to be in sync.
func (it *item) guarded() bool { return it.held.event.Result == report.OK }

// reportRest reports the changes that were made although the flow has ended before it came
// to them, as it does if the run is canceled.
func (d *driver) reportRest(failed bool) {
	for _, it := range slices.DeleteFunc(d.done, (*item).guarded) {
		s := it.step
		d.held = []held{*it.held}
		d.clock.own = it.held.event.Spent
		_ = d.Report(program.Verdict{ // the flow's own error decides what becomes of the host
			ID: s.ID, Title: s.Title, Site: s.Where(), Handler: s.Handles, Hidden: s.Hidden,
			Changed: !s.Harmless, Err: it.held.event.Err, Rescued: !failed,
		})
	}
	d.done = nil
}
