package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// remainingWork is what remains of a host's work, given the results so far. It expects all
// steps to succeed, which a chain verifies by stopping otherwise.
//
// For example, a recipe runs a migration after a file if that has changed. While the file's step is open,
// which means without a result, its observation suggests which way the branch will go.
//
// Work that depends on an open step is in the chain only if that step is in sync, which
// its guard verifies. Every other expectation only decides what is probed in advance, and
// probes change nothing.
type remainingWork struct {
	next    *item   // the first step without a result; nil if there is none
	chain   []*item // from next on, the steps that can be done together
	beyond  []*item // later tasks that are worth probing in the same round trips
	skipped []*item // steps of blocks that a failure has passed over
	failed  []*item // if next is nil: the steps whose failure the recipe has not handled

	host  *Host
	open  map[*item]bool // the open steps that have a name, and whether they are in the chain
	cut   bool           // nothing more joins the chain
	ended bool           // nothing more is of use at all
}

// remaining returns what is left of the items. It does no I/O.
func (h *Host) remaining(items []*item) *remainingWork {
	w := &remainingWork{host: h}
	w.failed = w.list(items)
	return w
}

// list visits the items in order, until one has failed.
func (w *remainingWork) list(items []*item) (failed []*item) {
	for i := 0; i < len(items) && !w.ended; i++ {
		switch it := items[i]; {
		case it.step.Kind == program.Try:
			failed = w.block(it)
		case it.reported:
			if it.result.Err != nil && !(it.step.IgnoreFailure && it.rescuable) {
				failed = []*item{it}
			}
		case it.step.Kind == program.After:
			failed = w.branch(it)
		case it.probesHere():
			w.add(it)
		default:
			w.stopAt(items[i:])
		}
		if failed != nil {
			if items[i].inBlock {
				w.skipped = append(w.skipped, items[i+1:]...)
			}
			return failed
		}
	}
	return nil
}

func (w *remainingWork) add(it *item) {
	if w.next == nil {
		w.next = it
	}
	if w.cut {
		w.beyond = append(w.beyond, it)
	} else {
		w.chain = append(w.chain, it)
	}
	if it.step.Name != "" {
		if w.open == nil {
			w.open = map[*item]bool{}
		}
		w.open[it] = !w.cut
	}
	w.ended = w.host.fleet.cfg.NoLookahead
}

// stopAt ends the search at the first of the items, which involves other hosts.
// Consecutive deferred tasks ask their hosts together.
func (w *remainingWork) stopAt(items []*item) {
	if w.next == nil {
		w.next = items[0]
		plain := func(it *item) bool { return it.delegation == nil && !it.contained() }
		joins := func(it *item) bool {
			return it.deferred() && !it.asksAlone() && it.when == nil && plain(it) && plain(w.next)
		}
		w.chain = leading(items, func(it *item) bool { return it == w.next || joins(it) })
	}
	w.ended = true
}

// endChainAt ends the chain at a step that check mode has to report in its place.
func (w *remainingWork) endChainAt(it *item) {
	if w.next == nil {
		w.next = it
	}
	w.cut = true
}

func (w *remainingWork) block(it *item) []*item {
	failed := w.list(it.body)
	switch recovers := it.step.Block.Recovers; {
	case w.ended:
		return nil
	case failed == nil || recovers && !allRescuable(failed):
		if w.host.fleet.cfg.Check && !it.reported && failed == nil {
			w.endChainAt(it)
		}
		failed = append(failed, w.list(conditions(it.rescue))...)
	case recovers:
		it.enteredRescue = true
		failed = w.list(it.rescue)
	default:
		it.enteredRescue = true
		failed = append(failed, w.list(it.rescue)...)
	}
	return append(failed, w.list(it.always)...)
}

func allRescuable(failed []*item) bool {
	return !slices.ContainsFunc(failed, func(it *item) bool { return !it.rescuable })
}

func (w *remainingWork) branch(it *item) []*item {
	source := it.source()
	check := w.host.fleet.cfg.Check
	chained, open := w.open[source]
	if !open {
		if source != nil && source.unknown {
			w.endChainAt(it)
			return nil
		}
		return w.enter(it, source.outcome())
	}
	if source.seen == nil {
		w.cut = true
		return nil
	}
	p := source.plan()
	guarded := chained && !check && source.when == nil // the chain will verify its observation
	if !guarded || !w.host.seen.valid(source) || !p.settled() {
		w.cut = true
	}
	switch {
	case !p.settled() && !chained && !check: // that change will end a later chain, which probes on from there
		w.ended = true
	case p.err == nil && !p.change.Always:
		return w.enter(it, p.expected())
	}
	return nil
}

// enter visits the work of a branch.
func (w *remainingWork) enter(it *item, r program.Result) []*item {
	ahead, wait := w.localChangeAhead()
	b := it.step.Branch
	if !b.KeepsNothing && w.next != nil || wait && !b.Source.Pure { // after the change, another call may add no work
		w.cut = true
		return nil
	}
	w.cut = w.cut || wait
	e := it.expand(r)
	e.early = e.early || ahead && !w.cut
	if e.err != nil {
		w.stopAt([]*item{it})
		return nil
	}
	if w.next == nil { // nothing before it is open
		it.take()
	}
	return w.list(e.items)
}
