package converge

import (
	"context"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// A stage that runs once may run on another host each time, but its markers stay on the host that has written them.
// So the scheduler asks the standbys whether an earlier run has left one of them with work.
//
// Invariant: asking takes no lock and fails no host, since the run can do without a standby.

// standbyPatience is how long the run waits for a host that it might not otherwise connect to.
const standbyPatience = 10 * time.Second

// markerItems returns the handlers and conditions of the parts.
func markerItems(parts []*Part) (all []*item) {
	for _, p := range parts {
		all = append(all, descendants(slices.Concat(p.work, p.marker))...)
	}
	return slices.DeleteFunc(all, func(it *item) bool { return it.marker() == nil })
}

// CanBeUnfinished reports whether the parts have any work that may be pending.
func CanBeUnfinished(parts []*Part) bool { return len(markerItems(parts)) > 0 }

// IsUnfinished reports whether an earlier run has left work pending that only these parts of the host will do. A host
// that cannot be asked counts as finished, with a warning, and as unchecked in a check.
func (h *Host) IsUnfinished(ctx context.Context, parts []*Part) bool {
	own := markerItems(parts)
	if len(own) == 0 || h.Failed() || h.Outcome.Absent() || h.conn.failedEarly() {
		return false
	}
	listed := h.earlierMarkers(ctx)
	others := markerItems(slices.DeleteFunc(slices.Clone(h.parts), func(p *Part) bool { return slices.Contains(parts, p) }))
	return slices.ContainsFunc(own, func(it *item) bool {
		doesIt := func(other *item) bool {
			return other.marker().Name == it.marker().Name && (!other.lazy || other.reported)
		}
		return listed.has(*it.marker()) && !slices.ContainsFunc(others, doesIt)
	})
}

// earlierMarkers asks the host at most once in a run.
func (h *Host) earlierMarkers(ctx context.Context) leftover {
	if h.seen.primed {
		return h.handlers.leftover
	}
	if h.handlers.asStandby == nil {
		output, err := h.listWithoutLock(ctx)
		if err != nil && ctx.Err() == nil {
			h.reportUnasked(err)
		}
		h.handlers.asStandby = new(parseLeftover(output))
	}
	return *h.handlers.asStandby
}

func (h *Host) reportUnasked(err error) {
	h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: it is not known whether a stage that runs once has work pending here: %v", h.Name, fault.WithoutHost(err)))
	if h.fleet.cfg.Check {
		reportUnchecked(h, report.Event{Type: report.TypeHandler, Task: "pending work"}, "hrun could not ask this standby")
	}
}

func (h *Host) listWithoutLock(ctx context.Context) (output string, err error) {
	defer h.events.Progress("", h.Name, "", "")
	if !h.Lock.held() {
		defer h.Lock.require(h.Lock.required)
		h.Lock.require(false)
	}
	ctx, cancel := fault.Within(ctx, standbyPatience)
	defer cancel()
	defer h.session.Recover()
	err = h.session.Connect(ctx, 1)
	if err != nil {
		return "", err
	}
	results, err := h.run(ctx, session.Script{Purpose: session.Listing, Body: program.ListRecords, Timeout: standbyPatience})
	if err != nil {
		return "", err
	}
	return results[0].Stdout, results[0].Err
}

// has reports whether a marker is listed, under its name or one that it inherits.
func (l leftover) has(m program.Marker) bool {
	return slices.ContainsFunc(l.files, func(file string) bool {
		listed, _ := program.MarkerOf(file)
		_, inherits := program.Inherit(m, program.Record{Name: listed.Name, Notes: l.notes[file], Origin: l.origins[file]})
		return file == m.File() || inherits
	})
}

// TakeOver says that a standby will do its stage, so it is to be locked like any host with work.
func (h *Host) TakeOver() { h.eager = true }

// WarnOfUnfinished says that a stage which runs once does so elsewhere, although this host has work left from it.
func (h *Host) WarnOfUnfinished(stage string) {
	h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: stage %s has pending work here from an earlier run, but runs on another host that has some too; apply again", h.Name, stage))
}
