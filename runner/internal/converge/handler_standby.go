package converge

import (
	"context"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// A stage that runs once may run on another host each time, but its markers stay on the host that has written them.
// So the scheduler asks the standbys whether an earlier run has left one of them with work.

// standbyPatience is how long the run waits for a standby that it would not otherwise connect to.
const standbyPatience = 5 * time.Second

// markerItems returns the handlers and conditions of the parts.
func markerItems(parts []*Part) (all []*item) {
	for _, p := range parts {
		all = append(all, descendants(slices.Concat(p.work, p.marker))...)
	}
	return slices.DeleteFunc(all, func(it *item) bool { return it.marker() == nil })
}

// CanBeUnfinished reports whether the parts have any work that may be pending.
func CanBeUnfinished(parts []*Part) bool { return len(markerItems(parts)) > 0 }

// IsUnfinished reports whether an earlier run has left work pending that only these parts of the host can do. It makes
// the host's first round trip if necessary. A host that cannot be asked does not fail, and counts as finished.
func (h *Host) IsUnfinished(ctx context.Context, parts []*Part) bool {
	own := markerItems(parts)
	if len(own) == 0 || h.Failed() || h.Outcome.Absent() || h.conn.failedEarly() || !h.tryPrime(ctx, own) {
		return false
	}
	others := markerItems(slices.DeleteFunc(slices.Clone(h.parts), func(p *Part) bool { return slices.Contains(parts, p) }))
	isPending := func(file string) bool { return slices.Contains(h.handlers.leftover.files, file) }
	return slices.ContainsFunc(own, func(it *item) bool {
		m := *it.marker()
		isShared := slices.ContainsFunc(others, func(other *item) bool { return other.marker().Name == m.Name })
		return !isShared && slices.ContainsFunc(append(program.Inherited(m), m.File()), isPending)
	})
}

// tryPrime is like [Host.prime] for a host that the run can do without, and reports whether it has succeeded.
func (h *Host) tryPrime(ctx context.Context, wanted []*item) bool {
	if h.seen.primed {
		return true
	}
	defer h.events.Progress("", h.Name, "", "")
	limited, cancel := fault.Within(ctx, standbyPatience)
	defer cancel()
	err := h.session.Connect(limited, 1)
	if err == nil {
		err = h.prime(ctx, wanted...)
	}
	if err != nil {
		h.Lock.Release()
		h.session.Recover()
	}
	return err == nil
}

// WarnOfUnfinished says that a stage which runs once does so elsewhere, although this host has work left from it.
func (h *Host) WarnOfUnfinished(stage string) {
	h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: stage %s has pending work here from an earlier run, but runs on another host that has some too; apply again", h.Name, stage))
}
