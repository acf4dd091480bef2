package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// housekeeping reports whether the item only maintains hrun's own records.
func (it *item) housekeeping() bool {
	if m := it.marker(); m != nil {
		return it.tidies || program.IsHousekeeping(m.Action)
	}
	return program.IsHousekeeping(it.task)
}

// housekeeping reports whether that is true of all the part's work.
func (p *Part) housekeeping() bool {
	return len(p.work) > 0 && !slices.ContainsFunc(p.work, func(it *item) bool { return !it.housekeeping() })
}

// needless reports whether the preview of a handler has found that it will have nothing to do.
// The plan keeps its step, so a saved plan still allows the handler.
func (p plan) needless() bool {
	return p.item.marker() != nil && len(p.previews) == 1 && p.previews[0] != ""
}
