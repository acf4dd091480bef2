package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// applyLeftOutRules follows a filter. It applies each [program.LeftOut] whose task is gone.
func (p *Play) applyLeftOutRules() {
	for _, rule := range program.LeftOutRules(p.Context()) {
		var parts []*Host
		for _, s := range p.Stages {
			parts = append(parts, slices.DeleteFunc(slices.Clone(s.Hosts), func(h *Host) bool { return h.Name != rule.Host })...)
		}
		isRuleTask := func(w Work) bool { return w.Task.String() == rule.Task }
		if slices.ContainsFunc(parts, func(h *Host) bool { return slices.ContainsFunc(h.Work, isRuleTask) }) {
			continue
		}
		warned := len(p.Warnings)
		for _, h := range parts {
			p.holdBack(h, rule)
			i := slices.IndexFunc(h.unfiltered, isRuleTask)
			if i >= 0 && rule.Instead != nil {
				p.addInstead(h, rule, h.unfiltered[i].caller)
			}
		}
		if rule.Warning != "" && len(p.Warnings) == warned {
			p.Warn("%s", warning.LeftoverHandler.Labelf("%s: %s; %s", rule.Host, rule.Warning, applyAll))
		}
	}
}

const applyAll = "apply the recipe with all its tags and stages"

func (p *Play) addInstead(h *Host, rule program.LeftOut, caller program.Caller) {
	h.Work = append(h.Work, Work{Task: rule.Instead, caller: caller, placed: true})
	if rule.Why != "" {
		p.Warn("%s", warning.LeftoverHandler.Labelf("%s: %s may fail, since %s; %s", h.Name, rule.Instead, rule.Why, applyAll))
	}
}

func (p *Play) holdBack(h *Host, rule program.LeftOut) {
	isHeld := func(hd *Handler) bool { return hd != nil && rule.HoldsBack != nil && rule.HoldsBack(hd.Action) }
	for _, w := range h.Work {
		for _, hd := range w.Notify {
			if isHeld(hd) {
				p.Warn("%s", warning.LeftoverHandler.Labelf("%s: handler %s does not run, since %s; %s", h.Name, hd.Name, rule.Why, applyAll))
			}
		}
	}
	h.Handlers = slices.DeleteFunc(h.Handlers, isHeld)
	h.Work = slices.DeleteFunc(h.Work, func(w Work) bool { return isHeld(flushed(w)) })
}
