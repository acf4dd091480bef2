package schedule

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// updateCreated updates the hosts that the stage creates (see [recipes.Stage.Creates]),
// once it has run. Differed says whether it had anything to do.
func (st *stage) updateCreated(ctx context.Context, differed bool) {
	var created []*converge.Host
	for _, in := range st.creates {
		if h := st.fleet.Lookup(in.Name); h != nil && !h.Failed() && !h.Outcome.Absent() {
			created = append(created, h)
		}
	}
	locked := st.scheduler.lockedBy
	if i := slices.IndexFunc(st.workers(), func(h *converge.Host) bool { return h.Outcome.Locked() }); i >= 0 {
		locked = st.workers()[i].Name
	}
	switch {
	case ctx.Err() != nil:
	case locked != "": // the stage has not run, and they may well exist
		for _, h := range created {
			h.Outcome.HoldBack(&fault.StoppedError{Host: h.Name, Stage: st.spec.Name, Locked: locked})
		}
	case slices.ContainsFunc(st.workers(), (*converge.Host).Failed):
		for _, h := range created {
			h.Outcome.HoldBack(&fault.NotCreatedError{Host: h.Name, Stage: st.spec.Name, Failed: true})
		}
	case !differed: // they exist, so one that does not respond is simply unreachable
	case st.fleet.Check():
		st.fleet.Each(converge.Forks, created, func(h *converge.Host) {
			if !h.Responds(ctx) && ctx.Err() == nil {
				h.MarkAbsent(st.spec.Name)
			}
		})
	default:
		st.fleet.Each(converge.Forks, created, (*converge.Host).Disconnect)
	}
}

func (st *stage) differences() (n int) {
	for _, h := range st.hosts {
		n += h.Outcome.Differences()
	}
	return n
}
