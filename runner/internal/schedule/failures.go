package schedule

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// each calls work for every host, and counts those that fail in it.
func (st *stage) each(w converge.Width, hosts []*converge.Host, work func(*converge.Host)) {
	st.fleet.Watch(w, hosts, work, st.countFailure)
}

func (st *stage) countFailure(h *converge.Host, unreached bool) {
	st.scheduler.counted.Store(h, true)
	if !unreached || !st.spec.Unreachable.Passes() {
		st.failures.Add(1)
	}
}

// countEarlierFailures charges hosts that failed outside of any stage, as when
// gathering facts, to the first stage that they would have worked in.
func (st *stage) countEarlierFailures() {
	for _, h := range st.hosts {
		if _, counted := st.scheduler.counted.Load(h); !counted && h.Outcome.Broken() {
			st.countFailure(h, h.Outcome.Unreached())
		}
	}
}

// stopped reports whether no host may start any more work.
func (st *stage) stopped() bool {
	return st.scheduler.stopped || st.fleet.Halted() || st.requiredFailed || st.maxFail.IsSet() && st.maxFail.ExceededBy(int(st.failures.Load()), len(st.hosts))
}

// stoppedError returns why a host must not start more work, or nil. Failing is the number
// of hosts whose failure is certain, but not counted yet.
func (st *stage) stoppedError(h *converge.Host, failing int) error {
	if !st.stopped() && !(st.maxFail.IsSet() && st.maxFail.ExceededBy(int(st.failures.Load())+failing, len(st.hosts))) {
		return nil
	}
	return &fault.StoppedError{Host: h.Name, Stage: st.spec.Name, Locked: st.scheduler.lockedBy}
}

// failedOnAll reports whether some workers have work in the stage, and all those have
// failed, in it or before it.
func (st *stage) failedOnAll(workers []*converge.Host) bool {
	workers = filter(workers, st.hasWork)
	return len(workers) > 0 && !slices.ContainsFunc(workers, func(h *converge.Host) bool { return h.Outcome.Problems() == 0 })
}

func (st *stage) hasWork(h *converge.Host) bool {
	return slices.ContainsFunc(st.segments, func(seg segment) bool { return !seg.parts[h].Empty() })
}

// warnOfFailedStages warns if the next stage is about to build on one that failed everywhere.
// Ansible would stop here.
func (s *Scheduler) warnOfFailedStages(next *stage) {
	if len(s.failedStages) == 0 || next.spec.ReadOnly() || next.stopped() ||
		!slices.ContainsFunc(next.workers(), func(h *converge.Host) bool { return !h.Failed() && next.hasWork(h) }) {
		return
	}
	events := s.Fleet.Events()
	for _, name := range s.failedStages {
		events.Warn(warning.StageFailed.Labelf("stage %s failed on all its hosts, but the run goes on with stage %s; to stop at a failure, set the stage's MaxFail to recipes.Hosts(0), or %s",
			name, next.spec.Name, events.Audience.Setting("use --max-fail-percentage 0", "set Options.MaxFail")))
	}
	s.failedStages = nil
}

// holdBack stops those of the hosts that have work in the segment.
func (st *stage) holdBack(ctx context.Context, seg segment, hosts ...*converge.Host) {
	for _, h := range hosts {
		if !seg.parts[h].Empty() && ctx.Err() == nil {
			h.Outcome.HoldBack(st.stoppedError(h, 0))
		}
	}
}
