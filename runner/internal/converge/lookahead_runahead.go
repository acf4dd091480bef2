package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// Hosts that are in step do each task before any does the next, so each task would cost a round trip:
//
//	- copy: {src: a.conf, dest: /etc/a.conf}
//	- copy: {src: b.conf, dest: /etc/b.conf}
//	- command: app join-cluster
//
// Yet no host could tell if another wrote b.conf early. So each host makes a reservation: the paths that it
// is certain to edit next, whatever becomes of each step. Once all have paused, they are granted a common
// limit, and their chains may run ahead up to there. Here that is the second task.
//
// Invariant: up to the limit, all hosts do nothing but edit paths, and no two tasks concern the same file,
// even on a shared file system (lookahead_footprint.go). See TestNoHostPassesATaskThatItCouldTellFrom.

// reservedEdit is one step of a reservation.
type reservedEdit struct {
	program.Edit
	of       *reservation
	position []int
	sources  []string // the files that the step reads on the control node
}

// reservation lists the edits that a host is certain to make from its present position on.
type reservation struct {
	edits   map[string]reservedEdit // by the ID of their step
	from    []int                   // the host's position
	changes bool                    // the host has made it for a change of its own, not because it was asked to

	// The edits are all of the host's work before limit. The grant lowers it to a position for which
	// that is true of every host.
	limit []int
}

// covers reports whether a granted reservation lets a step run before the other hosts have reached it.
func (r *reservation) covers(s *program.Step, e program.Edit) bool {
	return r != nil && slices.Compare(s.Ordering().Position, r.limit) <= 0 && slices.Equal(r.edits[s.ID].Names, e.Names)
}

// mayRunAhead reports whether the host would continue regardless of the others. With one fork, the hosts
// do each task in their order, which waiting for a grant would upset.
func (d *driver) mayRunAhead() bool {
	h := d.host
	return d.flow.step.Flow.Roster != nil && h.fleet.width(0) > 1 && h.stopped(len(d.Batch().Hosts)-1) == nil
}

// reserve returns the host's reservation, or nil if it need not wait for a grant before it goes on with a plan.
func (d *driver) reserve(p plan, ahead program.Lookahead) *reservation {
	if ahead == nil || !d.shouldReserve(p) {
		return nil
	}
	at := p.item.step.Ordering().Position
	r := &reservation{from: at, limit: at, changes: p.chains()}
	b := &reservationBuilder{reservation: r, maxEdits: d.reserveWindow.next()}
	if !b.add(p) {
		return nil
	}
	runLookahead(ahead, true, func(s *program.Step, how program.Confidence) (program.Outcome, error) {
		if how != program.Certain {
			return program.Outcome{}, program.ErrEnough
		}
		p := d.planEdit(s)
		if !b.add(p) {
			return program.Outcome{}, program.ErrEnough
		}
		return p.outcome(!p.change.Empty()), nil
	})
	if slices.Equal(r.limit, at) {
		return nil
	}
	return r
}

// shouldReserve reports whether a reservation at the plan's step may let some host run ahead.
func (d *driver) shouldReserve(p plan) bool {
	h := d.host
	at := p.item.step.Ordering().Position
	inStep := at != nil && !p.item.step.Ordering().Free
	allowed := !h.fleet.cfg.NoLookahead && !d.Check() && h.mirror == nil
	if !inStep || !allowed {
		return false
	}
	wanted := p.chains() || h.member.askedToReserve
	last := d.granted
	hasGrant := last != nil && (slices.Equal(at, last.from) || slices.Compare(at, last.limit) < 0)
	return wanted && !hasGrant && d.mayRunAhead()
}

// planEdit plans a later step from its last observation. The plan has an error unless the step is an
// edit that has been probed.
func (d *driver) planEdit(s *program.Step) plan {
	it := d.flow.child(s)
	p := plan{item: it, err: errNotObserved}
	if holder := d.host.probes.holder(it, 0); s.Ordering().Edit != nil && holder != nil && holder.seen != nil {
		it.seen = holder.seen
		p = it.planTask()
	}
	if p.hasExpected() {
		p = p.planExpected()
	}
	return p
}

// reservationBuilder extends a reservation, one step at a time.
type reservationBuilder struct {
	*reservation
	maxEdits int
	earlier  footprint      // the paths of the tasks before the limit
	current  []reservedEdit // the edits of the task at the limit
}

// add reserves the path of the next step, and reports whether further steps may follow.
func (b *reservationBuilder) add(p plan) bool {
	s := p.item.step
	position := s.Ordering().Position
	if !slices.Equal(position, b.limit) {
		independent := b.earlier.extend(b.current, 1)
		if !independent { // the grant will end before that task anyway
			return false
		}
		b.limit = position
		b.current = nil
	}
	e, ok := p.edit()
	if !ok || e.Wide || p.err != nil {
		return false
	}
	edit := reservedEdit{Edit: e, of: b.reservation, position: position, sources: s.Ordering().Sources}
	b.current = append(b.current, edit)
	set(&b.edits, s.ID, edit)
	return len(b.edits) < b.maxEdits
}

// awaitGrant pauses the host until [grantReservations] has set the limit of its reservation.
func (d *driver) awaitGrant(r *reservation) {
	_ = d.host.member.pause(pause{why: inStep, position: r.from, reservation: r}) // only barriers fail
	d.granted = r
	for _, c := range r.edits {
		if slices.Compare(c.position, r.limit) <= 0 {
			d.reserveWindow.used++
		}
	}
}

// grantReservations gives the reservations of the members that are due their common limit. A host that is
// in sync has made none, and waits at the next task. It is asked to make one there.
func grantReservations(members, due []*member) {
	var reservations []*reservation
	for _, k := range due {
		if r := k.paused.reservation; r != nil {
			reservations = append(reservations, r)
		}
	}
	if len(reservations) == 0 {
		return
	}
	from := reservations[0].from
	limit := reservations[0].limit
	changes := slices.ContainsFunc(reservations, func(r *reservation) bool { return r.changes })
	for _, k := range members {
		own := k.paused.position
		if r := k.paused.reservation; r != nil && slices.Equal(own, from) {
			own = r.limit
			k.askedToReserve = false
		} else if k.paused.why != inStep || changes && !k.askedToReserve {
			own = from
			k.askedToReserve = true
		}
		if slices.Compare(own, limit) < 0 {
			limit = own
		}
	}
	limit = conflictFreeLimit(reservations, limit)
	for _, r := range reservations {
		r.limit = limit
	}
}
