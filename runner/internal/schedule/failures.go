package schedule

import (
	"context"

	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// each calls work for every host, and counts those that fail in it.
func (st *stage) each(w converge.Width, hosts []*converge.Host, work func(*converge.Host)) {
	st.fleet.Each(w, hosts, func(h *converge.Host) {
		before, returned := h.Outcome.Problems(), false
		defer func() {
			if !returned || h.Outcome.Problems() > before { // a panic fails the host, too
				st.countFailure(h)
			}
		}()
		work(h)
		returned = true
	})
}

func (st *stage) countFailure(h *converge.Host) {
	st.scheduler.counted.Store(h, true)
	if !h.Outcome.Unreached() || !st.spec.Unreachable.Passes() {
		st.failures.Add(1)
	}
}

// countEarlierFailures charges hosts that failed outside of any stage, as when
// gathering facts, to the first stage that they would have worked in.
func (st *stage) countEarlierFailures() {
	for _, h := range st.hosts {
		if _, counted := st.scheduler.counted.Load(h); !counted && h.Outcome.Broken() {
			st.countFailure(h)
		}
	}
}

// stopped reports whether no host may start any more work.
func (st *stage) stopped() bool {
	return st.scheduler.stopped || st.maxFail.Said() && st.maxFail.ExceededBy(int(st.failures.Load()), len(st.hosts))
}

// holdBack stops those of the hosts that have work in the segment.
func (st *stage) holdBack(ctx context.Context, seg segment, hosts ...*converge.Host) {
	for _, h := range hosts {
		if !seg.parts[h].Empty() && ctx.Err() == nil {
			h.Outcome.HoldBack(&fault.StoppedError{Host: h.Name, Stage: st.spec.Name, Locked: st.scheduler.lockedBy})
		}
	}
}
