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

// claim is an edit that a host expects.
type claim struct {
	program.Edit
	of       *offer
	position []int
	sources  []string
}

// offer says what a host does from its present position on.
type offer struct {
	claims  map[string]claim // by the ID of their step
	from    []int
	horizon []int // it has claimed all its work before that; once it is granted, every host has
	changes bool  // the host has made it for a change of its own
}

// covers reports whether a granted offer lets a step run before the other hosts have reached it.
func (o *offer) covers(s *program.Step, e program.Edit) bool {
	return o != nil && slices.Compare(s.Ordering().Position, o.horizon) <= 0 && slices.Equal(o.claims[s.ID].Names, e.Names)
}

// mayPass reports whether the host would continue regardless of the others. With one fork, the hosts
// do each task in their order, which waiting for a horizon would upset.
func (d *driver) mayPass() bool {
	h := d.host
	return d.flow.step.Flow.Roster != nil && h.fleet.width(0) > 1 && h.stopped(len(d.Batch().Hosts)-1) == nil
}

// propose returns the host's offer, or nil if it need not wait for a horizon before it goes on with a plan.
func (d *driver) propose(p plan, ahead program.Lookahead) *offer {
	h, at := d.host, p.item.step.Ordering().Position
	if at == nil || p.item.step.Ordering().Free || ahead == nil || h.fleet.cfg.NoLookahead || d.Check() || h.mirror != nil || !p.chains() && !h.member.invited {
		return nil
	}
	if last := d.granted; last != nil && (slices.Equal(at, last.from) || slices.Compare(at, last.horizon) < 0) || !d.mayPass() {
		return nil
	}
	o := &offer{from: at, horizon: at, changes: p.chains()}
	var earlier footprint
	var current []claim
	add := func(p plan) bool {
		s := p.item.step
		if !slices.Equal(s.Ordering().Position, o.horizon) {
			if !earlier.extend(current, 1) { // the horizon will be before that task
				return false
			}
			o.horizon, current = s.Ordering().Position, nil
		}
		e, ok := p.edit()
		if !ok || e.Wide || p.err != nil {
			return false
		}
		c := claim{e, o, s.Ordering().Position, s.Ordering().Sources}
		current = append(current, c)
		set(&o.claims, s.ID, c)
		return len(o.claims) < d.claims.size
	}
	d.claims.next()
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
	if slices.Equal(o.horizon, at) {
		return nil
	}
	return o
}

// await returns once an offer has its horizon.
func (d *driver) await(o *offer) {
	_ = d.host.pause(pause{why: inStep, position: o.from, offer: o}) // only barriers fail
	d.granted = o
	for _, c := range o.claims {
		if slices.Compare(c.position, o.horizon) <= 0 {
			d.claims.used++
		}
	}
}

// grant sets the horizon of the offers of the members that are due. A host that is in sync has made
// none, and waits at the next task. It is invited to make one there.
func grant(crew, due []*member) {
	var offers []*offer
	for _, k := range due {
		if o := k.paused.offer; o != nil {
			offers = append(offers, o)
		}
	}
	if len(offers) == 0 {
		return
	}
	from, horizon := offers[0].from, offers[0].horizon
	changes := slices.ContainsFunc(offers, func(o *offer) bool { return o.changes })
	for _, k := range crew {
		limit := k.paused.position
		if o := k.paused.offer; o != nil && slices.Equal(limit, from) {
			limit, k.invited = o.horizon, false
		} else if k.paused.why != inStep || changes && !k.invited {
			limit, k.invited = from, true
		}
		if slices.Compare(limit, horizon) < 0 {
			horizon = limit
		}
	}
	horizon = undisputed(offers, horizon)
	for _, o := range offers {
		o.horizon = horizon
	}
}

// undisputed returns the last position up to a horizon before a claim may concern one of an earlier task.
func undisputed(offers []*offer, horizon []int) []int {
	var claims []claim
	for _, o := range offers {
		for _, c := range o.claims {
			if slices.Compare(c.position, horizon) <= 0 {
				claims = append(claims, c)
			}
		}
	}
	slices.SortFunc(claims, func(a, b claim) int { return slices.Compare(a.position, b.position) })
	var paths footprint
	var sources readings
	for reached := offers[0].from; len(claims) > 0; {
		n := 1
		for n < len(claims) && slices.Equal(claims[n].position, claims[0].position) {
			n++
		}
		if !paths.extend(claims[:n], len(offers)) || !sources.extend(claims[:n]) {
			return reached
		}
		reached, claims = claims[0].position, claims[n:]
	}
	return horizon
}

// readings keeps the edits of some tasks apart from what other tasks read on the control node.
type readings struct {
	altered alterations
	sources map[string][]string // by each of their components
}

// extend adds the claims of one more task, and reports whether they are independent of the earlier ones.
func (r *readings) extend(task []claim) bool {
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
type footprint struct{ common, commonNames, otherNames places }

// extend adds the claims of one more task, and reports whether they are independent of the earlier ones.
// What is below a directory does not depend on other hosts if each makes that directory the same.
func (f *footprint) extend(task []claim, hosts int) bool {
	type key struct{ name, status string }
	claimants := map[key]map[*offer]bool{}
	note := func(k key, c claim) {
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
