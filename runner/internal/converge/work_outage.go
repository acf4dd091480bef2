package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// WarnOfOutages names the services that the run may leave down. Call it after all stages. A check shows their work as
// planned instead.
func (f *Fleet) WarnOfOutages() {
	if f.cfg.Check {
		return
	}
	for _, h := range f.Hosts() {
		for _, p := range h.parts {
			if !p.withdrawn && !h.Elsewhere() {
				p.warnOfOutages()
			}
		}
	}
}

func (p *Part) warnOfOutages() {
	name := p.Host.Name
	for _, o := range p.steps.Outages {
		if p.isIn(o) {
			p.Host.events.WarnOf(name, warning.LeftoverHandler.Labelf("%s: %s", name, o.Warning))
		}
	}
}

func (p *Part) isIn(o program.Outage) bool {
	ends := p.workTitled(o.Ends)
	isLeftOut := len(ends) == 0 // the filter has warned
	hasBegun := o.Down || o.Unfinished || slices.ContainsFunc(p.workTitled(o.Begins), func(it *item) bool { return it.mayHaveRun })
	hasEnded := slices.ContainsFunc(ends, func(it *item) bool { return !it.outcome().Skipped && it.outcome().Err == nil })
	return hasBegun && !hasEnded && !isLeftOut
}

func (p *Part) workTitled(titles []string) []*item {
	return slices.DeleteFunc(descendants(p.work), func(it *item) bool { return !slices.Contains(titles, it.step.Title) })
}
