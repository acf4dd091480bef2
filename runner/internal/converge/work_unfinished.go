package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// WarnOfUnfinishedUpdates names the work that an earlier run has begun, and that this run has not finished either.
// Call it after all stages. A check shows that work as planned instead.
func (f *Fleet) WarnOfUnfinishedUpdates() {
	if f.cfg.Check {
		return
	}
	for _, h := range f.Hosts() {
		for _, p := range h.parts {
			if !p.withdrawn && !h.Elsewhere() {
				p.warnOfUnfinishedUpdate()
			}
		}
	}
}

func (p *Part) warnOfUnfinishedUpdate() {
	for _, work := range p.steps.Unfinished {
		ends := slices.DeleteFunc(descendants(p.work), func(it *item) bool { return !slices.Contains(work.Ends, it.step.Title) })
		isLeftOut := len(ends) == 0 // the filter has warned
		isDone := slices.ContainsFunc(ends, func(it *item) bool { return !it.outcome().Skipped && it.outcome().Err == nil })
		if !isLeftOut && !isDone {
			name := p.Host.Name
			p.Host.events.WarnOf(name, warning.LeftoverHandler.Labelf("%s: %s is still unfinished, so its service may be down; apply again", name, work.Name))
		}
	}
}
