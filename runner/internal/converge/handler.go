package converge

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

// handlerScripts returns the scripts of a host's first round trip. The first one lists
// its pending handlers. In check mode, one follows for each of the returned handlers,
// and tests whether the host could run it.
func handlerScripts(h *Host) (scripts []session.Script, checked []*item) {
	timeout := h.fleet.cfg.TaskTimeout
	scripts = []session.Script{{Purpose: session.Listing, Body: program.ListRecords, Timeout: timeout}}
	for _, it := range h.items {
		if m := it.marker(); m != nil && h.fleet.cfg.Check {
			if r, ok := m.Action.(tasks.Refuser); ok {
				scripts = append(scripts, session.Script{Body: r.Fits(), Timeout: timeout})
				checked = append(checked, it)
			}
		}
	}
	return scripts, checked
}

// Markers returns the markers of all stages that were added to the host.
func (h *Host) Markers() (all []program.Marker) {
	for _, it := range h.items {
		if m := it.marker(); m != nil {
			all = append(all, *m)
		}
	}
	return all
}
