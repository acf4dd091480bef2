package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// Roles are built for every host of a stage that runs once, since any may get to run it. A step
// of such a stage therefore stands for the same step on all of them.

// onceStage returns the stage that the step is part of, if that runs on one of several hosts.
func (p *Play) onceStage(s Step) *Stage {
	for _, stage := range p.Stages {
		if stage.Once && len(stage.Hosts) > 1 && slices.Contains(stage.Hosts, s.host) {
			return stage
		}
	}
	return nil
}

// counterpart returns the same step on another host of its stage. That is the one with the same
// title or, since a title may name its host, the one that the same line of the role has added. Among
// several, it is the one that is most like it.
func (s Step) counterpart(on *Host) (Step, bool) {
	i := slices.IndexFunc(s.host.Work, func(w Work) bool { return w.options == s.options })
	if i < 0 || on == s.host {
		return s, on == s.host
	}
	own := s.host.Work[i]
	sameTitle := func(w Work) bool { return w.Task.String() == own.Task.String() }
	sameLine := func(w Work) bool { return w.caller == own.caller }
	for _, same := range []func(Work) bool{sameTitle, sameLine} {
		other := func(w Work) bool { return w.options == nil || !same(w) }
		here, there := slices.DeleteFunc(slices.Clone(s.host.Work), other), slices.DeleteFunc(slices.Clone(on.Work), other)
		if len(here) == len(there) {
			var contents []stepid.Content
			for _, w := range there {
				contents = append(contents, w.content())
			}
			position := slices.IndexFunc(here, func(w Work) bool { return w.options == s.options })
			w := there[own.content().Closest(contents, position)]
			return Step{on, w.Task.String(), w.options}, true
		}
	}
	return Step{}, false
}
