package schedule

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// lockNeeds says which locks some stages need.
type lockNeeds struct {
	required map[*converge.Host]bool
	first    map[*converge.Host]*converge.Part // the first work of hosts that are locked up front
}

// lockNeedsOf does not lock standbys and hosts that are yet to be created up front.
func lockNeedsOf(stages []*stage) lockNeeds {
	d := lockNeeds{required: map[*converge.Host]bool{}, first: map[*converge.Host]*converge.Part{}}
	for _, st := range stages {
		for _, h := range st.hosts {
			for _, seg := range st.segments {
				if part := seg.parts[h]; !st.spec.ReadOnly() && !part.Empty() {
					d.add(part, st.spec.Once && h != st.workers()[0])
				}
			}
		}
	}
	for _, st := range stages {
		for _, in := range st.creates {
			delete(d.first, st.fleet.Lookup(in.Name))
		}
	}
	return d
}

func (d lockNeeds) add(part *converge.Part, standby bool) {
	d.required[part.Host] = true
	if standby {
		return
	}
	if first := d.first[part.Host]; first == nil || first.Empty() {
		d.first[part.Host] = part
	}
	for _, h := range part.Delegates() {
		d.required[h] = true
		d.first[h] = cmp.Or(d.first[h], &converge.Part{Host: h, Stage: part.Stage})
	}
}

// lock takes the locks that the stages need before they change anything. Each host
// tries its lock with its first probes, which costs nothing if all are free. Hosts
// that are unreachable, or are yet to be created, are locked later. It reports whether
// another run has had one of the locks.
func (s *Scheduler) lock(ctx context.Context, stages []*stage) (waited bool) {
	d := lockNeedsOf(stages)
	s.keepLocks(d.required)
	needed := func(h *converge.Host) bool { return d.required[h] || s.kept[h] }
	s.beforeUnlock(ctx, needed)
	s.Fleet.Barrier()
	s.Fleet.Locally(converge.Forks, s.Fleet.Hosts(), func(h *converge.Host) { h.Lock.Require(needed(h)) })
	if s.Fleet.Check() {
		return false
	}
	hosts := filter(s.Fleet.Hosts(), func(h *converge.Host) bool { return d.first[h] != nil && !h.Failed() })
	try := func(hosts []*converge.Host) (conflict bool) {
		s.Fleet.Each(converge.Forks, hosts, func(h *converge.Host) { h.Lock.Try(ctx, d.first[h]) })
		return slices.ContainsFunc(hosts, func(h *converge.Host) bool { return h.Lock.Conflict() != nil })
	}
	regular := filter(hosts, func(h *converge.Host) bool { return !h.OnDemand() })
	onDemand := filter(hosts, (*converge.Host).OnDemand)
	conflict := try(regular)
	if len(onDemand) > 0 && (conflict || s.anyDiffers(regular)) {
		conflict = try(onDemand) || conflict
	}
	if conflict && ctx.Err() == nil {
		s.lockInOrder(ctx, hosts, d)
	}
	s.rejectAliases(ctx, hosts, d)
	return conflict
}

// keepLocks has the hosts keep their locks for as long as the play is incomplete.
func (s *Scheduler) keepLocks(hosts map[*converge.Host]bool) {
	if !s.Incomplete || s.kept == nil {
		s.kept = map[*converge.Host]bool{}
	}
	if s.Incomplete {
		maps.Copy(s.kept, hosts)
	}
}

func (s *Scheduler) anyDiffers(hosts []*converge.Host) bool {
	var differs converge.Results[bool]
	s.Fleet.InOrder(hosts, func(h *converge.Host) { differs.Set(h, h.Differs()) }, nil)
	return slices.ContainsFunc(hosts, differs.Of)
}

// lockInOrder releases all locks and takes them one by one, in an order that all runs
// share, so that no two runs wait for each other. If it does not get one, the run stops.
//
// A run that has already changed something keeps the locks of its stages. It then only waits for
// locks that come later in the order, and a missing one fails only its host.
func (s *Scheduler) lockInOrder(ctx context.Context, hosts []*converge.Host, d lockNeeds) {
	started := s.Fleet.Changed()
	if started {
		s.Fleet.Release(filter(s.Fleet.Hosts(), func(h *converge.Host) bool { return s.kept[h] && !d.required[h] }))
	} else {
		s.Fleet.ReleaseAll()
	}
	hosts = filter(hosts, func(h *converge.Host) bool { return !h.Failed() && !h.Lock.Unavailable() && !h.Lock.Held() })
	slices.SortStableFunc(hosts, func(a, b *converge.Host) int { return cmp.Compare(a.Lock.ID(), b.Lock.ID()) })
	deadline := time.Now().Add(max(s.LockWait, converge.LockGrace))
	for _, h := range hosts {
		until := deadline
		if started && slices.ContainsFunc(s.locked(), func(o *converge.Host) bool { return o.Lock.ID() > h.Lock.ID() }) {
			until = time.Now().Add(converge.LockGrace)
		}
		s.Fleet.InOrder([]*converge.Host{h}, func(h *converge.Host) {
			h.Lock.Await(ctx, d.first[h], until)
			if h.Lock.Conflict() != nil && ctx.Err() == nil {
				h.Fail(ctx, d.first[h].Stage, h.Lock.Conflict())
			}
		}, nil)
		if h.Lock.Conflict() != nil && ctx.Err() == nil && !started {
			s.stopped, s.lockedBy = true, h.Name
			s.Fleet.ReleaseAll()
			return
		}
	}
}

func (s *Scheduler) locked() []*converge.Host {
	return filter(s.Fleet.Hosts(), func(h *converge.Host) bool { return h.Lock.Held() })
}

// requiredBy returns the hosts whose locks the remaining stages need.
func (s *Scheduler) requiredBy(stages []*stage, later []*recipes.Stage) map[*converge.Host]bool {
	required := lockNeedsOf(stages).required
	for _, spec := range later {
		for _, rh := range spec.Hosts {
			if h := s.Fleet.Lookup(rh.Name); h != nil && h.Lock.Required() {
				required[h] = true
			}
		}
	}
	return required
}

// unlock releases the locks that are not required.
func (s *Scheduler) unlock(ctx context.Context, required map[*converge.Host]bool) {
	needed := func(h *converge.Host) bool { return required[h] || s.kept[h] }
	s.beforeUnlock(ctx, needed)
	// A standby that takes over may also need more locks, for its delegates.
	changed := filter(s.Fleet.Hosts(), func(h *converge.Host) bool { return h.Lock.Required() != needed(h) })
	s.Fleet.Locally(converge.Forks, changed, func(h *converge.Host) { h.Lock.Require(needed(h)) })
}

// beforeUnlock does the housekeeping of the hosts whose locks are no longer needed.
func (s *Scheduler) beforeUnlock(ctx context.Context, needed func(*converge.Host) bool) {
	s.Fleet.SettleUndos(ctx, filter(s.locked(), func(h *converge.Host) bool { return !needed(h) }))
}

// rejectAliases fails a host that is the same machine as another one and has a
// different handler of the same name: the machine could not tell the two apart.
func (s *Scheduler) rejectAliases(ctx context.Context, hosts []*converge.Host, d lockNeeds) {
	type key struct{ machine, handler string }
	type declaration struct {
		host   *converge.Host
		marker program.Marker
	}
	names := map[string]int{} // by machine
	hosts = filter(hosts, func(h *converge.Host) bool { return h.Lock.ID() != "" && !h.Failed() })
	for _, h := range hosts {
		names[h.Lock.ID()]++
	}
	declared := map[key]declaration{}
	s.Fleet.InOrder(filter(hosts, func(h *converge.Host) bool { return names[h.Lock.ID()] > 1 }), func(h *converge.Host) {
		for _, m := range h.Markers() {
			k := key{h.Lock.ID(), m.Name}
			if other, ok := declared[k]; ok && other.host != h && !reflect.DeepEqual(other.marker.Action, m.Action) {
				h.Fail(ctx, d.first[h].Stage, &fault.HostError{Host: h.Name, Err: fmt.Errorf(
					"it is the same machine as %s, whose handler %q does something else: give one of the handlers another name, or one of the hosts its own hrun_state", other.host.Name, k.handler)})
				return
			}
			declared[k] = declaration{h, m}
		}
	}, nil)
}

func filter(hosts []*converge.Host, keep func(*converge.Host) bool) []*converge.Host {
	return slices.DeleteFunc(slices.Clone(hosts), func(h *converge.Host) bool { return !keep(h) })
}
