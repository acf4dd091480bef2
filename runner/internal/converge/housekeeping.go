package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
)

// housekeeping reports whether the item only maintains hrun's own records.
func (it *item) housekeeping() bool {
	if m := it.marker(); m != nil {
		return it.onlyHousekeeping || program.IsHousekeeping(m.Action)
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

// counts reports whether the steps count as a change, as far as is known.
func (p plan) counts() bool { return p.change.Found != uncounted.Note }

// mayCount reports whether they may, so that their handlers have to be recorded.
func (p plan) mayCount() bool { return p.counts() || uncounted.Judged(p.change.Script()) }

// note returns what a change that has been made has as Found, given the latest finding.
func (p plan) note(found string) string {
	switch out := p.item.output; {
	case !p.mayCount(), out != nil && uncounted.Idle(out.Stdout) && uncounted.Judged(p.change.Script()):
		return uncounted.Note
	case found == uncounted.Note:
		return ""
	}
	return found
}
