package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// holdBackTiedHandlers follows a filter. It removes the handlers whose [program.HandlerTie] has lost its task.
func (p *Play) holdBackTiedHandlers() {
	for _, tie := range program.HandlerTies(p.Context()) {
		var parts []*Host
		for _, s := range p.Stages {
			parts = append(parts, slices.DeleteFunc(slices.Clone(s.Hosts), func(h *Host) bool { return h.Name != tie.Host })...)
		}
		hasTask := func(h *Host) bool {
			return slices.ContainsFunc(h.Work, func(w Work) bool { return w.Task.String() == tie.Task })
		}
		if slices.ContainsFunc(parts, hasTask) {
			continue
		}
		for _, h := range parts {
			p.holdBack(h, tie)
		}
	}
}

func (p *Play) holdBack(h *Host, tie program.HandlerTie) {
	isCovered := func(hd *Handler) bool { return hd != nil && tie.Covers(hd.Action) }
	for _, w := range h.Work {
		for _, hd := range w.Notify {
			if isCovered(hd) {
				p.Warn("%s", warning.LeftoverHandler.Labelf("%s: handler %s does not run, since %s; apply the recipe with all its tags and stages", h.Name, hd.Name, tie.Why))
			}
		}
	}
	h.Handlers = slices.DeleteFunc(h.Handlers, isCovered)
	h.Work = slices.DeleteFunc(h.Work, func(w Work) bool { return isCovered(flushed(w)) })
}
