package recipes

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// tally implements [program.Outline.Tally].
func (p *Play) tally() buildstate.Tally {
	t := tallying{byCaller: map[program.Caller]int{}, byPlace: map[string]int{}}
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			t.addWork(h, h.Work)
			for _, hd := range h.Handlers {
				d := h.declarationOf(hd)
				if l := t.count(h, cmp.Or(d.inYAML, d.caller)); l != nil {
					l.Add(hd.marker().String(), stepid.Of(hd.Name, hd.Action))
				}
			}
		}
	}
	asked := map[string]bool{}
	for _, n := range p.Needs() {
		if !asked[n.Name] && !program.IsResult(n.Name) {
			asked[n.Name] = true
			t.lines = append(t.lines, buildstate.Line{Title: "the work that needs the fact " + n.Name, Steps: 1})
		}
	}
	return t.lines
}

type tallying struct {
	lines    buildstate.Tally
	byCaller map[program.Caller]int
	byPlace  map[string]int // a function that is inlined has several callers for one line
}

// addWork leaves out what only follows from the order of the work, and what only prints.
func (t *tallying) addWork(h *Host, work []Work) {
	for _, w := range work {
		switch {
		case w.parts != nil:
			t.addWork(h, w.parts[:])
		case isTask(w) && !w.debug && !w.repeat:
			if l := t.count(h, cmp.Or(w.inYAML, w.caller)); l != nil {
				l.BuiltIn = l.BuiltIn || w.isBuiltIn()
				l.Add(w.title(), w.content())
			}
		}
	}
}

// count notes a step, and returns its line if that needs the content.
func (t *tallying) count(h *Host, caller program.Caller) *buildstate.Line {
	i, known := t.byCaller[caller]
	if !known {
		i, known = t.byPlace[caller.Short()]
	}
	if !known {
		i = len(t.lines)
		t.byPlace[caller.Short()] = i
		t.lines = append(t.lines, buildstate.Line{Place: caller.Short(), BuiltIn: caller.InHrun(), Host: h.Name})
	}
	t.byCaller[caller] = i
	l := &t.lines[i]
	l.Steps++
	if l.Host != h.Name {
		return nil
	}
	return l
}
