package recipes

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/internal/program/reuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
)

// tally implements [program.Outline.Tally].
func (p *Play) tally() buildstate.Tally {
	t := tallying{byCaller: map[program.Caller]int{}, byPlace: map[string]int{}}
	t.previews = p.hides() && p.refuses(warning.BuildState)
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			t.addWork(h, h.Work)
			for _, hd := range h.Handlers {
				d := h.declarationOf(hd)
				l := t.count(h, cmp.Or(d.inYAML, d.caller), hd.Name, reuse.Texts(hd.Action))
				if l.Title == "" {
					l.Title = hd.marker().String()
				}
			}
		}
	}
	facts := map[string]bool{} // they are only counted, since their names may vary
	for _, n := range p.Needs() {
		if !program.IsResult(n.Name) {
			facts[n.Name] = true
		}
	}
	return append(t.lines, buildstate.Line{Title: "the work that needs a fact", Steps: len(facts)})
}

type tallying struct {
	lines    buildstate.Tally
	byCaller map[program.Caller]int
	byPlace  map[string]int // a function that is inlined has several callers for one line
	previews bool           // the likely work of After counts too
}

// addWork leaves out what only follows from the order of the work, and what only prints.
func (t *tallying) addWork(h *Host, work []Work) {
	for _, w := range work {
		_, prints := w.Task.(Message)
		switch {
		case w.parts != nil:
			t.addWork(h, w.parts[:])
		case w.branch != nil:
			t.addStep(h, w)
			t.addLikelyWork(h, w.branch)
		case isTask(w) && !prints && !w.repeat:
			t.addStep(h, w)
		}
	}
}

// addLikelyWork calls a function only if the source shows that it keeps nothing and reads no file, since its play may run.
func (t *tallying) addLikelyWork(h *Host, b *branch) {
	if !t.previews || !b.keepsNothing || h.frame != nil || h.play.sourceOf(b).MayRead {
		return
	}
	secrets := h.play.Secrets
	h.play.Secrets = nil // a made-up result must not generate one
	defer func() { h.play.Secrets = secrets }()

	isNested := func(w Work) bool { return w.branch != nil } // those may go on without end
	t.addWork(h, slices.DeleteFunc(h.likelyWork(b), isNested))
}

func (t *tallying) addStep(h *Host, w Work) {
	task := undelegated(w.Task)
	l := t.count(h, cmp.Or(w.inYAML, w.caller), task.String(), textsOf(task))
	if l.Title == "" {
		l.Title = task.String()
		l.BuiltIn = w.isBuiltIn()
	}
	if len(l.Texts) == 1 {
		l.Kind = commonKind(l.Kind, Work{Task: task})
	}
}

// textsOf follows maps and pointers only for a module or a task in YAML, since those of others may lead to a task's own state.
func textsOf(t tasks.Task) []string {
	flow, inYAML := t.(program.Flow)
	switch {
	case !inYAML:
		return reuse.Texts(dataOf(t))
	case flow.Call != nil && flow.Call.Values != nil:
		return stepid.Of(flow.Call.Values).Texts
	}
	return stepid.Of(dataOf(t)).Texts
}

// commonKind adds work to a [buildstate.Line.Kind], which may be nil.
func commonKind(others func() buildstate.Kind, w Work) func() buildstate.Kind {
	return func() buildstate.Kind {
		kind := w.kind()
		if others != nil && others() != kind {
			return buildstate.Other
		}
		return kind
	}
}

func (w Work) kind() buildstate.Kind {
	e := w.effects()
	switch {
	case settledPlan(w.Task).Always:
		return buildstate.Script
	case len(e.Alters) > 0 && effect.Altering(e, false) == effect.Declared:
		return buildstate.File
	}
	return buildstate.Other
}

// count notes a step, and returns its line.
func (t *tallying) count(h *Host, caller program.Caller, name string, texts []string) *buildstate.Line {
	i, known := t.byCaller[caller]
	if !known {
		i, known = t.byPlace[caller.Short()]
	}
	if !known {
		i = len(t.lines)
		t.byPlace[caller.Short()] = i
		t.lines = append(t.lines, buildstate.Line{Place: caller.Short(), BuiltIn: caller.InHrun(), Texts: map[string][]string{}})
	}
	t.byCaller[caller] = i
	l := &t.lines[i]
	l.Steps++
	l.Texts[h.Name] = append(append(l.Texts[h.Name], name), texts...)
	return l
}
