package converge

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

// observe makes sure that the items which are probed on this host have valid observations.
func (h *Host) observe(ctx context.Context, wanted []*item) error {
	if _, err := h.observeAhead(ctx, wanted, nil); err != nil {
		return err
	}
	return h.readForPlans(ctx, wanted)
}

// observeAhead is like observe. If that takes a round trip, it reports true, and the trip
// also probes the later items. A host's first one carries the probes of all its later work,
// so that a run with nothing to do needs no second one.
func (h *Host) observeAhead(ctx context.Context, wanted, later []*item) (probed bool, err error) {
	err = h.matchNamesakes(ctx)
	if err != nil {
		return false, err
	}
	now := h.seen.now()
	first := h.seen.prime()
	due := h.unobserved(wanted, later, first && !h.fleet.cfg.NoLookahead)
	if len(due) == 0 && !(first && h.hasFlow()) { // a flow needs to know the pending handlers
		return false, nil
	}
	var b session.Batch
	stage := ""
	if len(due) > 0 {
		b = newBatch(due)
		stage = due[0].stage
	}
	for i, it := range due {
		b.Probes[i].Ahead = it.step.Login != nil && !slices.Contains(wanted, it)
	}
	var checked []*item
	if first {
		b.Scripts, checked = handlerScripts(h)
		b.Watch = h.hasFlow()
	}
	h.events.Progress(stage, h.Name, "probing", "")
	defer h.events.Progress("", h.Name, "", "") // the host may have to wait for others now
	var timeout error
	take := func(r session.Result) {
		switch {
		case r.Kind != session.Ran:
			h.seen.record(h.items[r.ID], r, now)
		case r.TimedOut():
			timeout = r.Err
		case r.ID == 0:
			listed := parseLeftover(r.Stdout)
			h.handlers.addLeftover(h.inventory, listed)
			h.fleet.restored.add(h, listed.restored)
			if h.hasFlow() {
				h.handlers.noteListed(h.inventory)
			}
		case r.Err != nil:
			checked[r.ID-1].unsupported = &tasks.FinalError{Err: errors.New(fault.Reason(r.Stderr))}
		}
	}
	if first {
		take = h.record.readWith(&b, take)
	}
	err = h.session.Do(ctx, b, take)
	if first && err == nil {
		h.handlers.leftover.dir.boot = h.session.Status().BootID
		h.handlers.firstBoot = cmp.Or(h.handlers.firstBoot, h.handlers.leftover.dir.boot)
		changed := h.matchAllMarkers()
		if (changed || h.needsMatch()) && timeout == nil {
			_, err = h.observeAhead(ctx, wanted, later)
		}
	}
	return true, cmp.Or(timeout, err)
}

// unobserved returns the wanted items that lack a valid observation. If there are any, it
// adds the later ones that lack one. With all, it adds all that are worth probing early.
func (h *Host) unobserved(wanted, later []*item, all bool) (due []*item) {
	isWanted := make([]bool, len(h.items))
	for _, it := range wanted {
		if !it.directs() {
			isWanted[it.id] = true
		}
		if it.when != nil {
			isWanted[it.when.id] = true
		}
	}
	hung := hangs{}
	for _, it := range h.items {
		h.seen.settleTimeout(it, isWanted[it.id])
		switch {
		case !it.probesHere() && it.shortcut() == nil:
		case !isWanted[it.id]:
			if all && !it.lazy && !it.reported {
				due = append(due, it)
			}
		case h.seen.valid(it) && (!all || it.lazy || it.reported):
			hung.note(it)
		case hung.givenUp && !it.endsUpdate():
			h.seen.record(it, session.Result{Kind: session.Probed, ID: it.id, Err: errNotProbed}, h.seen.now())
		default:
			due = append(due, it)
			hung.inARow = 0
		}
	}
	if len(due) == 0 || all {
		return due
	}
	for _, it := range later {
		if !isWanted[it.id] && !it.lazy && !h.seen.valid(it) {
			due = append(due, it)
		}
	}
	return due
}

// newBatch returns a batch with the probes of the items, which belong to one host.
func newBatch(items []*item) session.Batch {
	h := items[0].host
	b := session.Batch{Probes: make([]session.Probe, len(items))}
	for i, it := range items {
		b.Probes[i] = session.Probe{
			ID: it.id, Revision: it.revision, Task: cmp.Or(it.shortcut(), it.task), User: it.step.User,
			Timeout: it.timeout(), Owner: it.owner.Name, Step: it.step,
		}
	}
	listed := h.items // which may have grown by the time that a timer fires
	b.Slow = func(id int) { h.events.Progress(listed[id].stage, h.Name, "probing", listed[id].step.Title) }
	return b
}

// invalidate drops the task's observation, on whichever host it was made.
func (it *item) invalidate() {
	if it.delegation != nil {
		it.delegation.outdated = true
	}
	it.host.seen.drop(it)
}

// maxHangs is how many probes in a row may time out where a timeout does not end the
// host's work.
const maxHangs = 3

var errNotProbed = errors.New("not checked, because an earlier probe on this host timed out")

// hangs decides, from a host's observations in order, when to stop probing it. Each probe
// of a host that hangs would use up its timeout, while other hosts wait.
type hangs struct {
	before  []*item
	inARow  int
	givenUp bool
}

// note accounts for an item with a valid observation.
func (h *hangs) note(it *item) {
	if it.seen.TimedOut() {
		h.inARow++
		// Check mode goes on if a planned change may be the fix. Apply makes that change
		// first, and then probes again.
		goesOn := it.independent || it.host.fleet.cfg.Check && (it.host.pending || differ(h.before))
		h.givenUp = h.givenUp || !goesOn || h.inARow == maxHangs
	} else {
		h.inARow = 0
	}
	if it.probesHere() {
		h.before = append(h.before, it)
	}
}
