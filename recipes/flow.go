package recipes

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// Package playbook adds its work to hosts as a [program.Flow], in place of a task.

// isFlow reports whether the work is a flow of many tasks, and not the call of one module.
func (w Work) isFlow() bool {
	flow, ok := w.Task.(program.Flow)
	return ok && flow.Call == nil
}

// framed returns the work's call if that is a task in YAML, or else nil.
func (w Work) framed() *program.Call {
	if flow, ok := w.Task.(program.Flow); ok && flow.Call != nil && flow.Call.Frame != nil && w.flush() == nil {
		return flow.Call
	}
	return nil
}

// adoptCall records the frame and the tags of a task in YAML.
func (h *Host) adoptCall(w Work) {
	if call := w.framed(); call != nil {
		h.frame = call.Frame
		if !h.expanding {
			h.play.declareTags(slices.Concat(call.Tags...))
			h.play.moreTags = h.play.moreTags || call.MoreTags
		}
	}
}

// adoptFrame records the frame of a handler in YAML.
func (h *Host) adoptFrame(do tasks.Action) {
	if in, ok := do.(program.Interpreted); ok && in.Frame != nil {
		h.frame = in.Frame
	}
}

func (h *Host) declaredHandlers() []program.Declared {
	all := make([]program.Declared, len(h.Handlers))
	for i, hd := range h.Handlers {
		all[i] = program.Declared{Marker: hd.marker(), Rolling: hd.Rolling != nil}
	}
	return all
}

// flow returns a flow with the run's filter. A call in a frame also gets the host's handlers.
func (l *lowering) flow(flow program.Flow, w Work) *program.Flow {
	if flow.Call != nil && flow.Call.Frame != nil {
		flow.Call = new(*flow.Call)
		if l.handlers == nil { // After has added the frame
			l.handlers = l.host.declaredHandlers()
		}
		flow.Call.Handlers = l.handlers
	}
	return l.stage.filtered(flow, w)
}

// adoptFlow records the flow of a role that also chooses the stage's hosts.
func (s *Stage) adoptFlow(roles []Role) {
	for _, r := range roles {
		if r, ok := r.(interface{ Flow() program.Flow }); ok {
			s.late = s.filtered(r.Flow(), Work{})
			if stages := s.play.filter.Stages; s.late.Adopted != nil {
				s.late.Adopted(s.late, len(stages) == 0 || slices.Contains(stages, s.Name))
			}
			s.play.declareFlow(*s.late)
			s.late.Filter = r.Flow().Filter // lowering adds the play's again
		}
	}
}

func (p *Play) declareFlow(f program.Flow) {
	p.declareTags(f.Tags)
	p.moreTags = true
}

// checkFlows refuses flows where the engine has to know all the work in advance.
func (s *Stage) checkFlows() error {
	for _, h := range s.Hosts {
		if h.frame != nil && s.ReadOnly() {
			return errors.New("a task or a handler in YAML cannot be part of a read-only stage")
		}
		for _, w := range h.Work {
			switch flow, ok := w.Task.(program.Flow); {
			case !ok:
			case s.ReadOnly() || h.Rolling != nil:
				return errors.New("an Ansible role or module cannot be part of a read-only stage or a rolling update; use Stage.Serial")
			case flow.Call == nil:
				s.play.declareFlow(flow)
			}
		}
	}
	return nil
}

// filtered returns the flow with the play's filter added to its own, for tasks that also have
// the tags of the work and the stage.
func (s *Stage) filtered(flow program.Flow, w Work) *program.Flow {
	if flow.Call != nil && flow.Call.Frame == nil { // it is selected like any task
		flow.Filter.Selects = func([]string) bool { return true }
		return &flow
	}
	var f Filter
	if s.play != nil {
		f = s.play.filter
	}
	f.Tags, f.SkipTags = slices.Concat(flow.Filter.Tags, f.Tags), slices.Concat(flow.Filter.SkipTags, f.SkipTags)
	outer, selecting := slices.Concat(s.Tags, w.Tags()), f
	if flow.Call != nil && !f.keeps(w, s.Tags) { // it follows other work; see [Filter.selector]
		selecting.Tags = nil
	}
	flow.Filter = program.Filter{Tags: f.Tags, SkipTags: f.SkipTags, Selects: func(tags []string) bool {
		return selecting.selects(slices.Concat(outer, tags))
	}}
	return &flow
}
