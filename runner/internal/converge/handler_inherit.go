package converge

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// inheritMarkers gives conditions the markers that earlier runs have left for their tasks under other
// names. It reports whether there are any, since those conditions have to be probed again.
func (h *Host) inheritMarkers(items ...*item) (found bool) {
	if len(h.handlers.unclaimed) == 0 {
		return false
	}
	files := slices.Sorted(maps.Keys(h.handlers.unclaimed))
	for _, it := range items {
		if !it.silent() || len(program.Inherited(*it.marker())) > 0 {
			continue
		}
		for _, file := range files {
			m, inherits := program.Inherit(*it.marker(), h.handlers.unclaimed[file])
			if !inherits {
				continue
			}
			it.step = new(*it.step)
			it.step.Marker = &m
			it.step.Task = m
			it.task = m
			it.revision++
			h.seen.drop(it)
			found = true
		}
	}
	return found
}
