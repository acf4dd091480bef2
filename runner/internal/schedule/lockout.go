package schedule

import (
	"cmp"
	"context"
	"sync/atomic"

	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A host that is armed to undo the run gets its new login as soon as nothing more is due there: after its
// last stage, or once it has failed. A login after an earlier stage could fail for a port that the next one
// uses. But a batch is confirmed at once, so that the next one is not locked out too. A later change arms
// its hosts again.

// automaticUndo is the part of [converge.Fleet] that needs real logins.
type automaticUndo interface {
	Armed(*converge.Host) bool
	Disarm(ctx context.Context, h *converge.Host, stage string) (kept bool)
}

// disarm confirms the changes on those of the hosts that are armed. If one undoes them, the run stops.
func (st *stage) disarm(ctx context.Context, hosts []*converge.Host) {
	undo := cmp.Or[automaticUndo](st.scheduler.undo, st.fleet)
	armed := filter(hosts, undo.Armed)
	if len(armed) == 0 {
		return
	}
	var lockedOut atomic.Bool
	st.each(converge.Forks, armed, func(h *converge.Host) {
		kept := undo.Disarm(ctx, h, st.spec.Name)
		if !kept {
			lockedOut.Store(true)
		}
	})
	if lockedOut.Load() {
		st.scheduler.stopped = true
	}
}

// Finish confirms the hosts that are still armed, because the stages that they were waiting for never ran.
func (s *Scheduler) Finish(ctx context.Context) {
	if s.last != nil {
		s.last.disarm(ctx, s.Fleet.Hosts())
	}
}
