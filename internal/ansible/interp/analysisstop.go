package interp

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Stop is a task that the host of an [Analysis] comes to. It is only valid during the visit.
type Stop struct {
	Title string
	Place value.Place
	View  *vars.View

	// LoopVars has the variables of the task's loop. They are unknown, except in the stops from
	// [Stop.Items].
	LoopVars []string

	analysis *Analysis
	call     *call
	at       guardedScope
}

func (s *Analysis) stop(t *project.Task, at guardedScope) {
	s.stops++
	stop := Stop{Place: t.Place, analysis: s, at: at}
	if at.loop != nil {
		stop.LoopVars = at.loop.names()
	}
	stop.call = s.call(s.w, t, at, at.anyItem(), s.assumed(at))
	stop.Title = titleOf(t, at.sc, stop.call.view)
	stop.View = stop.call.view
	if jinja.IsTemplate(t.Name) { // the view must not have evaluated anything yet
		stop.call.newView()
		stop.View = stop.call.view
	}
	s.visit(stop)
}

// Items returns a stop for each item of the task's loop, or the stop itself if there is no loop.
func (p Stop) Items() (all []Stop) {
	s := p.analysis
	t := p.call.task
	if t.Loop == nil {
		return []Stop{p}
	}
	items, _ := s.items(s.w, t, p.at)
	for _, locals := range items {
		item := p
		item.call = s.call(s.w, t, p.at, locals, s.assumed(p.at))
		item.View = item.call.view
		item.LoopVars = nil
		all = append(all, item)
	}
	return all
}

// Renders reports whether the task calls the module template.
func (p Stop) Renders() bool { return p.call.task.Module == "template" }

// Template returns the file that a call of the module template renders, or "" if that is not
// known. The options are for [vars.View.Render].
func (p Stop) Template() (path string, options map[string]any) {
	c := *p.call
	c.newView()
	given, _ := c.knownArguments()
	options = map[string]any{}
	for key, v := range given.All {
		options[fmt.Sprint(key)] = v
	}
	if src, ok := options["src"].(string); ok {
		path, _ = c.view.Find("templates", src) // a run reports a missing one
	}
	return path, options
}
