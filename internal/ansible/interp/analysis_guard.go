package interp

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// UnknownFacts is the cause of the values that an [Analysis] may know if it gathers facts.
const UnknownFacts = "the facts"

// What an unknown value of an analysis depends on.
const (
	theFacts      = UnknownFacts
	theLaterFacts = "the facts at that time"
	theOtherHosts = "which hosts are still in the play"
	theRun        = "how the tasks turn out"
	theOtherHost  = "what the play does on that host"
)

// guard is something that must hold for a task to run.
type guard struct {
	vars.Guard
	when  *value.Node // evaluated for each task; nil if there is no condition
	cause string      // why it is in doubt, if that is known without an evaluation

	// host is the one for which it was decided, on entering an include, or "". For other hosts, it is
	// evaluated or in doubt.
	host string

	endsRole bool // it is that of an end_role, so it counts only within the role

	ofFailure bool // it says that no task has failed; see [catcher]
}

// doubtful returns a guard that only a run can decide. Cause is what it depends on.
func doubtful(text string, at value.Place, cause string) *guard {
	return &guard{Guard: vars.Guard{Text: text, Place: at}, cause: cause}
}

func (at guardedScope) with(guards ...*guard) guardedScope {
	at.guards = extend(at.guards, guards...)
	return at
}

// under returns the scope with more conditions.
func (at guardedScope) under(conditions []value.Node) guardedScope {
	for i, c := range conditions {
		at = at.with(&guard{Guard: vars.Guard{Text: strings.Join(strings.Fields(c.Text), " "), Place: c.Place}, when: &conditions[i]})
	}
	return at
}

// settled returns the guards that decide whether a task is reached, and not only whether it is skipped.
func (at guardedScope) settled() []*guard {
	return slices.DeleteFunc(slices.Clone(at.guards), func(g *guard) bool { return g.when != nil && g.host == "" })
}

// causeOf returns what a failed evaluation depends on, or "" if there is no error.
func causeOf(err error) string {
	if unknown, ok := errors.AsType[jinja.Unknown](err); ok {
		return unknown.Cause
	} else if err != nil {
		return "a value that cannot be evaluated (" + err.Error() + ")"
	}
	return ""
}

// judge reports whether a task may run on the walker's host, and what is in doubt about that.
func (s *Analysis) judge(w *walker, at guardedScope, locals *jinja.Dict) (doubts []vars.Doubt, runs bool) {
	var view *vars.View
	for _, g := range slices.Concat(s.endings, at.guards) {
		cause := g.cause
		switch {
		case g.host == w.host:
		case g.when != nil:
			if view == nil {
				view = s.view(w, at, locals, guardsOf(doubts))
			}
			holds, err := view.Condition(*g.when)
			cause = causeOf(err)
			if err == nil && !holds {
				if !s.repeating {
					return nil, false
				}
				cause = theRun
			}
		case g.host != "":
			cause = theOtherHost
		}
		if cause != "" {
			doubts = append(doubts, vars.Doubt{Guard: &g.Guard, Cause: cause})
			view = nil
		}
	}
	return doubts, true
}

func guardsOf(doubts []vars.Doubt) (guards []*vars.Guard) {
	for _, d := range doubts {
		guards = append(guards, d.Guard)
	}
	return guards
}

// view returns the variables of the walker's host, where the guards hold.
func (s *Analysis) view(w *walker, at guardedScope, locals *jinja.Dict, assumed []*vars.Guard) *vars.View {
	w.state = s.run.vars.State(w.host).Assuming(assumed, at.loops)
	return w.variables(at.sc, locals)
}

// call returns a call of a task that runs. Its walker is a copy, whose lists stay as they are now.
func (s *Analysis) call(w *walker, t *project.Task, at guardedScope, locals *jinja.Dict, assumed []*vars.Guard) *call {
	w = new(*w)
	return &call{walker: w, task: t, outer: at.sc, scope: at.sc, locals: locals, view: s.view(w, at, locals, assumed)}
}

// assumed returns all guards of a scope.
func (s *Analysis) assumed(at guardedScope) (guards []*vars.Guard) {
	for _, g := range slices.Concat(s.endings, at.guards) {
		guards = append(guards, &g.Guard)
	}
	return guards
}

// looping returns the scope with the loop of its task, if that has one.
func (s *Analysis) looping(t *project.Task, at guardedScope) guardedScope {
	at.loop = nil
	if t.Loop == nil {
		return at
	}
	c := s.call(s.w, t, at, nil, s.assumed(at))
	k := keyword.Evaluator{View: c.view}
	at.loop = &loop{
		name: cmp.Or(k.Text(t.Loop.Var), "item"), index: k.Text(t.Loop.IndexVar),
		extended: k.Bool(t.Loop.Extended, false), full: k.Bool(t.Loop.ExtendedAllItems, true),
	}
	setter := &vars.Setter{Level: "loop", Place: t.Loop.Items.Place, Hidden: c.hasNoLog(), View: c.view, Loop: &t.Loop.Items}
	loops := map[string]*vars.Setter{}
	maps.Copy(loops, at.loops)
	for _, name := range at.loop.names() {
		loops[name] = setter
	}
	at.loops = loops
	return at
}

// names returns the variables that differ between the items.
func (l *loop) names() []string {
	names := []string{l.name}
	if l.index != "" {
		names = append(names, l.index)
	}
	if l.extended {
		names = append(names, "ansible_loop")
	}
	return names
}

func (l *loop) unknownItem(cause string) *jinja.Dict {
	locals := jinja.DictOf("ansible_loop_var", l.name)
	for _, name := range l.names() {
		locals.Set(name, jinja.Unknown{Cause: cause})
	}
	return locals
}

// anyItem returns the locals that stand for all items of a task's loop, or nil if it has none.
func (at guardedScope) anyItem() *jinja.Dict {
	if at.loop == nil {
		return nil
	}
	return at.loop.unknownItem("the item of the loop")
}

// items returns the locals of each call of a task. If the items are not known, one call stands
// for them all, and there is a guard.
func (s *Analysis) items(w *walker, t *project.Task, at guardedScope) (all []*jinja.Dict, doubt *guard) {
	if t.Loop == nil {
		return []*jinja.Dict{nil}, nil
	}
	c := s.call(w, t, at, nil, s.assumed(at))
	l := *at.loop
	var err error
	l.items, err = itemsOf(t, c.view)
	if err != nil {
		return []*jinja.Dict{l.unknownItem(causeOf(err))}, doubtful("the loop has items", t.Loop.Items.Place, causeOf(err))
	}
	for i := range l.items {
		all = append(all, l.locals(i))
	}
	if len(t.Loop.BreakWhen) > 0 {
		doubt = doubtful("break_when does not end the loop first", t.Loop.BreakWhen[0].Place, theRun)
	}
	return all, doubt
}

// calls yields the calls of a task that may run on the walker's host. Each is made when the
// earlier ones have had their effects.
func (s *Analysis) calls(w *walker, t *project.Task, at guardedScope) func(func(*call, []vars.Doubt) bool) {
	return func(yield func(*call, []vars.Doubt) bool) {
		items, doubt := s.items(w, t, at)
		if doubt != nil {
			at = at.with(doubt)
		}
		for _, locals := range items {
			if doubts, runs := s.judge(w, at, locals); runs && !yield(s.call(w, t, at, locals, guardsOf(doubts)), doubts) {
				return
			}
		}
	}
}

// as returns a copy of the walker for a host of the play.
func (s *Analysis) as(host string) *walker {
	w := *s.w
	w.host = host
	return &w
}
