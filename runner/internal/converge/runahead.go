package converge

import (
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// Hosts that are in step do each task before any does the next. A chain may still pass on to later tasks
// if no host could tell. So each host makes an offer: the paths that it is certain to work on next,
// whatever becomes of each step. Once all have paused, they get a horizon, up to which all do nothing
// but edit paths, and no two tasks concern the same one.

// reservedEdit is an edit that a host expects.
type reservedEdit struct {
	program.Edit
	of       *reservation
	position []int
	sources  []string
}

// reservation says what a host does from its present position on.
type reservation struct {
	edits   map[string]reservedEdit // by the ID of their step
	from    []int
	limit   []int // it has claimed all its work before that; once it is granted, every host has
	changes bool  // the host has made it for a change of its own
}

// covers reports whether a granted offer lets a step run before the other hosts have reached it.
func (r *reservation) covers(s *program.Step, e program.Edit) bool {
	return r != nil && slices.Compare(s.Ordering().Position, r.limit) <= 0 && slices.Equal(r.edits[s.ID].Names, e.Names)
}

// mayRunAhead reports whether the host would continue regardless of the others. With one fork, the hosts
// do each task in their order, which waiting for a horizon would upset.
func (d *driver) mayRunAhead() bool {
	h := d.host
	return d.flow.step.Flow.Roster != nil && h.fleet.width(0) > 1 && h.stopped(len(d.Batch().Hosts)-1) == nil
}

// reserve returns the host's offer, or nil if it need not wait for a horizon before it goes on with a plan.
func (d *driver) reserve(p plan, ahead program.Lookahead) *reservation {
	h := d.host
	at := p.item.step.Ordering().Position
	if at == nil || p.item.step.Ordering().Free || ahead == nil || h.fleet.cfg.NoLookahead || d.Check() || h.mirror != nil || !p.chains() && !h.member.askedToReserve {
		return nil
	}
	if last := d.granted; last != nil && (slices.Equal(at, last.from) || slices.Compare(at, last.limit) < 0) || !d.mayRunAhead() {
		return nil
	}
	r := &reservation{from: at, limit: at, changes: p.chains()}
	var earlier footprint
	var current []reservedEdit
	add := func(p plan) bool {
		s := p.item.step
		if !slices.Equal(s.Ordering().Position, r.limit) {
			if !earlier.extend(current, 1) { // the horizon will be before that task
				return false
			}
			r.limit = s.Ordering().Position
			current = nil
		}
		e, ok := p.edit()
		if !ok || e.Wide || p.err != nil {
			return false
		}
		c := reservedEdit{e, r, s.Ordering().Position, s.Ordering().Sources}
		current = append(current, c)
		set(&r.edits, s.ID, c)
		return len(r.edits) < d.reserveWindow.size
	}
	d.reserveWindow.next()
	if !add(p) {
		return nil
	}
	_ = fault.Protect(func() error { // the step that panics will do so again
		ahead(true, func(s *program.Step, how program.Confidence) (program.Outcome, error) {
			if how != program.Certain {
				return program.Outcome{}, program.ErrEnough
			}
			p := plan{item: d.flow.child(s), err: errNotObserved}
			if holder := h.holder(p.item, 0); s.Ordering().Edit != nil && holder != nil && holder.seen != nil {
				p.item.seen = holder.seen
				p = p.item.planTask()
			}
			if p.fixable() && p.change.Expected != "" {
				p = p.item.planFrom(p.change.Expected)
			}
			if !add(p) {
				return program.Outcome{}, program.ErrEnough
			}
			return p.outcome(!p.change.Empty()), nil
		})
		return nil
	})
	if slices.Equal(r.limit, at) {
		return nil
	}
	return r
}

// awaitGrant returns once an offer has its horizon.
func (d *driver) awaitGrant(r *reservation) {
	_ = d.host.pause(pause{why: inStep, position: r.from, reservation: r}) // only barriers fail
	d.granted = r
	for _, c := range r.edits {
		if slices.Compare(c.position, r.limit) <= 0 {
			d.reserveWindow.used++
		}
	}
}

// grantReservations sets the horizon of the offers of the members that are due. A host that is in sync has made
// none, and waits at the next task. It is invited to make one there.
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

// conflictFreeLimit returns the last position up to a horizon before a claim may concern one of an earlier task.
func conflictFreeLimit(reservations []*reservation, limit []int) []int {
	var edits []reservedEdit
	for _, r := range reservations {
		for _, c := range r.edits {
			if slices.Compare(c.position, limit) <= 0 {
				edits = append(edits, c)
			}
		}
	}
	slices.SortFunc(edits, func(a, b reservedEdit) int { return slices.Compare(a.position, b.position) })
	var paths footprint
	var sources sourceReads
	for reached := reservations[0].from; len(edits) > 0; {
		n := 1
		for n < len(edits) && slices.Equal(edits[n].position, edits[0].position) {
			n++
		}
		if !paths.extend(edits[:n], len(reservations)) || !sources.extend(edits[:n]) {
			return reached
		}
		reached = edits[0].position
		edits = edits[n:]
	}
	return limit
}

// sourceReads keeps the edits of some tasks apart from what other tasks read on the control node.
type sourceReads struct {
	altered alterations
	sources map[string][]string // by each of their components
}

// extend adds the claims of one more task, and reports whether they are independent of the earlier ones.
func (r *sourceReads) extend(task []reservedEdit) bool {
	var own alterations
	var read []string
	for _, c := range task {
		own.add(c.Edit)
		read = append(read, c.sources...)
	}
	slices.Sort(read)
	read = slices.Compact(read)
	if r.altered.concern(read) {
		return false
	}
	for name := range own.byName {
		if own.concern(r.sources[name]) {
			return false
		}
	}
	for _, source := range read {
		for _, name := range components(source) {
			set(&r.sources, name, append(r.sources[name], source))
		}
	}
	for _, c := range task {
		r.altered.add(c.Edit)
	}
	return true
}

// footprint is the paths of some tasks on all hosts. Those may be one machine, or share a file system. Where
// they all have a path in common, they are taken to mean the same by it. Otherwise a file may have another path
// on each host, and only its name counts.
type footprint struct{ common, commonNames, otherNames pathSet }

// extend adds the claims of one more task, and reports whether they are independent of the earlier ones.
// What is below a directory does not depend on other hosts if each makes that directory the same.
func (f *footprint) extend(task []reservedEdit, hosts int) bool {
	type key struct{ name, status string }
	claimants := map[key]map[*reservation]bool{}
	note := func(k key, c reservedEdit) {
		of := claimants[k]
		set(&of, c.of, true)
		claimants[k] = of
	}
	for _, c := range task {
		for _, name := range c.Names {
			note(key{name: name}, c)
			if c.Directory && c.Status != "" {
				note(key{path.Base(name), c.Status}, c)
			}
		}
	}
	common := func(name string) bool { return len(claimants[key{name: name}]) == hosts }
	for _, c := range task {
		if slices.ContainsFunc(c.Names, func(name string) bool { return f.overlaps(name, common(name)) }) {
			return false
		}
	}
	for _, c := range task {
		for _, name := range c.Names {
			f.add(name, common(name), !c.Directory || len(claimants[key{path.Base(name), c.Status}]) < hosts)
		}
	}
	return true
}

// add says with whole that all below the path counts, too.
func (f *footprint) add(name string, common, whole bool) {
	if common {
		f.common.add(ancestry(name), whole)
		f.commonNames.add(components(name), whole)
	} else {
		f.otherNames.add(components(name), whole)
	}
}

func (f *footprint) overlaps(name string, common bool) bool {
	names := components(name)
	return f.otherNames.overlaps(names) || common && f.common.overlaps(ancestry(name)) || !common && f.commonNames.overlaps(names)
}
