package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// outlook is what remains of a host's work, given the results so far. It assumes that all
// steps succeed, which a chain verifies by stopping otherwise.
//
// Work that depends on an open step is in the chain only if that step is in sync, which
// its guard verifies. Every other expectation only decides what is probed in advance, and
// probes change nothing.
type outlook struct {
	next    *item   // the first step without a result; nil if there is none
	chain   []*item // from next on, the steps that can be done together
	beyond  []*item // later tasks that are worth probing in the same round trips
	skipped []*item // steps of blocks that a failure has passed over
	failed  []*item // if next is nil: the steps whose failure the recipe has not handled

	host       *Host
	open       map[*item]bool // the open steps that have a name, and whether they are in the chain
	cut, ended bool           // nothing more joins the chain; nothing more is of use at all
}

// look returns the outlook for the items. It does no I/O.
func (h *Host) look(items []*item) *outlook {
	o := &outlook{host: h}
	o.failed = o.list(items)
	return o
}

// list visits the items in order, until one has failed.
func (o *outlook) list(items []*item) (failed []*item) {
	for i := 0; i < len(items) && !o.ended; i++ {
		switch it := items[i]; {
		case it.step.Kind == program.Try:
			failed = o.block(it)
		case it.reported:
			if it.result.Err != nil && !(it.step.IgnoreFailure && it.rescuable) {
				failed = []*item{it}
			}
		case it.step.Kind == program.After:
			failed = o.branch(it)
		case it.local():
			o.add(it)
		default:
			o.stopAt(items[i:])
		}
		if failed != nil {
			if items[i].inBlock {
				o.skipped = append(o.skipped, items[i+1:]...)
			}
			return failed
		}
	}
	return nil
}

func (o *outlook) add(it *item) {
	if o.next == nil {
		o.next = it
	}
	if o.cut {
		o.beyond = append(o.beyond, it)
	} else {
		o.chain = append(o.chain, it)
	}
	if it.step.Name != "" {
		if o.open == nil {
			o.open = map[*item]bool{}
		}
		o.open[it] = !o.cut
	}
	o.ended = o.host.fleet.cfg.NoLookahead
}

// stopAt ends the outlook at the first of the items, which involves other hosts.
// Consecutive deferred tasks ask their hosts together.
func (o *outlook) stopAt(items []*item) {
	if o.next == nil {
		o.next = items[0]
		o.chain = leading(items, func(it *item) bool {
			return it == o.next || it.deferred() && it.away == nil && it.when == nil && !it.contained() && !o.next.contained() && o.next.away == nil
		})
	}
	o.ended = true
}

// interpose ends the chain at a step that check mode has to report in its place.
func (o *outlook) interpose(it *item) {
	if o.next == nil {
		o.next = it
	}
	o.cut = true
}

func (o *outlook) block(it *item) []*item {
	failed := o.list(it.body)
	switch recovers := it.step.Block.Recovers; {
	case o.ended:
		return nil
	case failed == nil || recovers && !allRescuable(failed):
		if o.host.fleet.cfg.Check && !it.reported && failed == nil {
			o.interpose(it)
		}
		failed = append(failed, o.list(conditions(it.rescue))...)
	case recovers:
		failed = o.list(it.rescue)
	default:
		failed = append(failed, o.list(it.rescue)...)
	}
	return append(failed, o.list(it.always)...)
}

func allRescuable(failed []*item) bool {
	return !slices.ContainsFunc(failed, func(it *item) bool { return !it.rescuable })
}

func (o *outlook) branch(it *item) []*item {
	source, check := it.source(), o.host.fleet.cfg.Check
	chained, open := o.open[source]
	if !open {
		if source != nil && source.unknown {
			o.interpose(it)
			return nil
		}
		return o.enter(it, source.outcome())
	}
	if source.seen == nil {
		o.cut = true
		return nil
	}
	p := source.plan()
	if guarded := chained && !check && source.when == nil && o.host.seen.valid(source) && p.settled(); !guarded {
		o.cut = true
	}
	switch {
	case !p.settled() && !chained && !check: // that change will end a later chain, which probes on from there
		o.ended = true
	case p.err == nil && !p.change.Always:
		return o.enter(it, p.expected())
	}
	return nil
}

// enter visits the work of a branch.
func (o *outlook) enter(it *item, r program.Result) []*item {
	e := it.expand(r)
	if e.err != nil {
		o.stopAt([]*item{it})
		return nil
	}
	if o.next == nil { // nothing before it is open
		it.take()
	}
	return o.list(e.items)
}
