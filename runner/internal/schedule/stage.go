package schedule

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// stage is a recipe's stage during a run.
type stage struct {
	scheduler *Scheduler
	fleet     *converge.Fleet
	spec      *recipes.Stage
	namesakes int // the earlier stages of the run with the same name

	hosts    []*converge.Host // within the run's limit
	segments []segment
	batches  recipes.Batches
	maxFail  recipes.Size // with the zero value, failures never stop the stage
	creates  []inventory.Host
	late     *program.Step // see [program.Segment]

	confirmedLater map[*converge.Host]bool // get no new login after their batch

	failures       atomic.Int64
	requiredFailed bool // it is required, and has failed on all its hosts
}

func (st *stage) run(ctx context.Context) {
	if st.late == nil {
		st.fleet.BeginStage(st.spec.Name, st.spec.Hosts)
	}
	before := st.differences()
	hosts := st.workers()
	// If the one host is unreachable, nothing was started, so the next one takes over.
	for {
		replaceable := st.spec.Once && len(hosts) > 0 && !hosts[0].Failed()
		st.runOn(ctx, hosts)
		if !replaceable || !hosts[0].Outcome.Unreached() {
			break
		}
		hosts = st.workers()
	}
	st.fleet.InOrder(filter(hosts, func(h *converge.Host) bool { return h.Failed() || ctx.Err() != nil }), func(h *converge.Host) {
		for _, seg := range st.segments {
			seg.parts[h].Skip()
		}
	}, nil)
	if st.late == nil {
		st.fleet.EndStage(ctx, st.spec.Name, hosts)
	}
	if ctx.Err() == nil {
		st.fleet.Readmit()
	}
	switch {
	case ctx.Err() != nil || !st.failedOnAll(hosts):
	case st.spec.Required:
		st.requiredFailed = true
	case !st.maxFail.IsSet() && st.failures.Load() > 0:
		st.scheduler.failedStages = append(st.scheduler.failedStages, st.spec.Name)
	}
	st.updateCreated(ctx, st.differences() > before)
}

// workers returns the hosts that do the stage. If it runs once, that is the first
// healthy host, or else the first host, which reports the work as skipped.
func (st *stage) workers() []*converge.Host {
	if !st.spec.Once || len(st.hosts) == 0 {
		return st.hosts
	}
	i := max(slices.IndexFunc(st.hosts, func(h *converge.Host) bool { return !h.Failed() }), 0)
	return st.hosts[i : i+1]
}

// preferUnfinished has a stage that runs once go to the host on which an earlier run has left it unfinished, and
// reports whether that is another one.
func (st *stage) preferUnfinished(ctx context.Context) (moved bool) {
	if !st.spec.Once || st.spec.ReadOnly() || len(st.hosts) < 2 || st.stopped() {
		return false
	}
	first := st.workers()[0]
	standbys := filter(st.hosts, func(h *converge.Host) bool { return h != first && converge.CanBeUnfinished(st.partsOf(h)) })
	found := map[*converge.Host]converge.Unfinished{}
	unfinished := st.unfinished(ctx, standbys, found)
	if len(unfinished) == 0 {
		return false
	}
	unfinished = append(st.unfinished(ctx, []*converge.Host{first}, found), unfinished...)
	slices.SortStableFunc(unfinished, func(a, b *converge.Host) int { return cmp.Compare(found[b], found[a]) })
	st.hosts = slices.Concat(unfinished[:1], filter(st.hosts, func(h *converge.Host) bool { return h != unfinished[0] }))
	unfinished[0].TakeOver()
	st.fleet.InOrder(unfinished[1:], func(h *converge.Host) { h.WarnOfUnfinished(st.spec.Name) }, nil)
	return unfinished[0] != first
}

// unfinished returns the hosts that have pending work of the stage, and notes how sure that is.
func (st *stage) unfinished(ctx context.Context, hosts []*converge.Host, to map[*converge.Host]converge.Unfinished) []*converge.Host {
	if len(hosts) == 0 {
		return nil
	}
	var found converge.Results[converge.Unfinished]
	st.fleet.Each(converge.Forks, hosts, func(h *converge.Host) { found.Set(h, h.Unfinished(ctx, st.partsOf(h))) })
	for _, h := range hosts {
		to[h] = found.Of(h)
	}
	return filter(hosts, func(h *converge.Host) bool { return to[h] != converge.Finished })
}

func (st *stage) partsOf(h *converge.Host) (parts []*converge.Part) {
	for _, seg := range st.segments {
		parts = append(parts, seg.parts[h])
	}
	return parts
}

func (st *stage) runOn(ctx context.Context, hosts []*converge.Host) {
	for _, h := range hosts {
		h.Enter(st.spec.Unreachable, func(failing int) error { return st.stoppedError(h, failing) })
	}
	for _, batch := range st.split(st.batches, hosts) {
		for _, seg := range st.segments {
			st.runSegment(ctx, seg, batch)
		}
		if len(st.batches) > 0 {
			st.disarm(ctx, filter(batch, func(h *converge.Host) bool { return !st.confirmedLater[h] }))
		}
	}
	st.fleet.InOrder(hosts, func(h *converge.Host) {
		for _, seg := range st.segments {
			if ctx.Err() == nil {
				seg.parts[h].RequireResults()
			}
		}
	}, st.countFailure)
}

func (st *stage) runSegment(ctx context.Context, seg segment, hosts []*converge.Host) {
	switch {
	case st.spec.ReadOnly() && !st.scheduler.stopped: // one finding must not hide the others
		st.each(converge.Forks, hosts, func(h *converge.Host) { seg.parts[h].Inspect(ctx) })
	case st.stopped():
		st.holdBack(ctx, seg, hosts...)
	case seg.rolling && !st.fleet.Check():
		st.roll(ctx, seg, hosts)
	default:
		st.each(converge.Forks, hosts, func(h *converge.Host) {
			if st.stopped() && !h.Resumes() {
				st.holdBack(ctx, seg, h)
			} else {
				seg.parts[h].Run(ctx)
			}
		})
	}
}

// split returns the hosts in batches. Percentages refer to all hosts of the stage.
func (st *stage) split(sizes program.Batches, hosts []*converge.Host) (batches [][]*converge.Host) {
	for len(hosts) > 0 {
		n := min(sizes.Size(len(batches), len(st.hosts)), len(hosts))
		batches, hosts = append(batches, hosts[:n]), hosts[n:]
	}
	return batches
}
