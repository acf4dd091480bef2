package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks"
)

// The walker knows its next task only when the last one has ended, so each would cost a round trip:
//
//	- file: {path: /srv/a, state: directory}
//	- file: {path: /srv/b, state: directory}
//	- service: {name: nginx, state: started}
//
// When the engine needs a round trip for the first task, it asks for a lookahead. That is a copy of the
// walker, which goes on from the current call with the same code, but only submits its steps. Their
// probes share the round trip, and the real walk finds their output waiting.
//
// A lookahead changes nothing outside itself, and reports nothing. The real walk decides everything
// again, and probes are matched by their text, so wrong speculation costs only time. The exception
// is a chain of changes; see lookahead_chain.go.

// maxAhead is how many tasks a lookahead visits at most, including those that it skips.
const maxAhead = 4096

// lookahead is the [mode] of a walker that only finds out which steps will be needed. Where it lacks a
// value it speculates, and it ignores failures.
type lookahead struct {
	submit           program.Speculate // names a step to the engine, which may know its outcome
	visited          int               // tasks so far; see [maxAhead]
	ended            bool              // see [lookahead.end]
	conditionUnknown bool              // the current task may be skipped in the real walk

	altered func(effects.Resource) string // see [vars.Scope.Altered]; nil outside an [Analysis]

	// For a chain of changes:
	certain       bool     // the real walk is sure to do the same; see lookahead_chain.go
	from          *target  // of the change that starts the chain
	aheadOfOthers bool     // it has reached a task that other hosts have yet to reach
	sources       []string // see [program.Ordering.Sources]
}

// end stops the lookahead at the next task, because the real walk will drop all observations there.
func (l *lookahead) end() { l.ended = true }

// advance moves on to the next task, or returns [program.ErrEnough].
func (l *lookahead) advance() error {
	l.conditionUnknown = false
	l.visited++
	if l.visited > maxAhead || l.ended {
		return program.ErrEnough
	}
	return nil
}

func (l *lookahead) configureTemplates(w *walker, _ *scope, s *vars.Scope) {
	s.Ahead = true
	s.Altered = l.altered
	s.Volatile = w.endChain
	s.Acts = l.end
	s.Sought = l.noteSource
	s.Foreign = w.noteReadOfOtherHosts
}

// noteSource records a file on the control node that the next step of a chain depends on.
func (l *lookahead) noteSource(path string) {
	if l.certain {
		l.sources = append(l.sources, path)
	}
}

func (l *lookahead) passesUnknown() bool {
	l.conditionUnknown = true
	l.certain = false
	return true
}

func (l *lookahead) order(_ *call, _ tasks.Task, o *program.Ordering) { o.Sources = l.sources }

func (l *lookahead) do(h *host, to *target, steps []*program.Step) (module.Outcome, error) {
	l.certain = l.certain && l.sameShell(to)
	l.sources = nil
	return h.speculate(h.call.walker, steps)
}

// postpone goes past a call whose outcome is not known, as if it changed nothing.
func (l *lookahead) postpone(c *call, _ program.Verdict, _ error) *outcome {
	l.certain = false
	known := &jinja.Dict{}
	o := c.unknownOutcome(known)
	if !c.driver.Check() { // after a change, everything is probed again anyway
		known.Set("changed", false)
		o.waits = nil
	}
	o.fatal = c.notifier.notify(c, o)
	return o
}

func (*lookahead) skip(*call, *value.Node)                             {}
func (*lookahead) reportSkip(*call, string)                            {}
func (*lookahead) explain(*call, *program.Verdict, *jinja.Dict, error) {}
func (*lookahead) remember(*call, *outcome, []int)                     {}
func (*lookahead) report(*call, program.Verdict, *outcome)             {}

// finish makes the result of a task unknown in a chain that other hosts rely on. They have been told
// what this host is certain to do, so that must not depend on how the task turns out.
func (l *lookahead) finish(w *walker, t *project.Task, sc *scope, o *outcome) error {
	if l.certain && !o.skipped && o.result != nil && w.hasOtherHosts() {
		w.register(t, sc, nil, unknownResult(t))
	}
	return nil
}

func unknownResult(t *project.Task) *vars.Partial {
	return &vars.Partial{Dict: &jinja.Dict{}, Cause: t.Name, OfLoop: t.Loop != nil}
}

// pushContinuation says what follows the work that the walker starts now, until done is called.
//
// A lookahead starts in the middle of a call, but cannot return through the real walk's Go stack. So
// each level of the walk, such as a list or a loop, leaves a function that does its remaining work on
// another walker. By convention, that one is named a, for ahead.
func (w *walker) pushContinuation(rest func(*walker) error) (done func()) {
	w.continuations = append(w.continuations, rest)
	return func() { w.continuations = w.continuations[:len(w.continuations)-1] }
}

// fork returns a copy of the walker that looks ahead, and can act on nothing.
func (w *walker) fork(submit program.Speculate) *walker {
	a := *w
	a.ahead = &lookahead{submit: submit}
	a.others = isolated{}
	a.check = nil
	a.handlers = slices.Clone(w.handlers)
	a.continuations = nil
	if w.driver != nil {
		a.driver = idleDriver{w.driver}
	}
	return &a
}

// lookAhead runs first on a copy of the walker, and then the continuations, from the innermost outwards.
func (w *walker) lookAhead(submit program.Speculate, first func(*walker) error) {
	if w.checked().mayHaveEnded != nil { // all that follows waits
		return
	}
	a := w.fork(submit)
	err := first(a)
	for _, rest := range slices.Backward(w.continuations) {
		if err != nil && err != errEndRole {
			return
		}
		err = rest(a)
	}
}

// speculateModule runs a module without the arguments that the lookahead does not know. Most probes
// depend on few of them. The real walk will refuse a call whose other arguments have an error.
func (c *call) speculateModule(m module.Module) {
	if slices.ContainsFunc(m.Params, func(p module.Param) bool { return p.Secret }) || c.ahead.ended { // it may log in somewhere
		return
	}
	given := &jinja.Dict{}
	for _, args := range slices.Concat(c.defaults(&keyword.Evaluator{View: c.view}, m), c.task.Args) {
		for _, e := range args.Pairs {
			k := keyword.Evaluator{View: c.view}
			k.MergeArguments(given, value.Node{Kind: value.Mapping, Place: args.Place, Pairs: []value.Entry{e}}, nil)
			if k.Err != nil && !isUnknown(k.Err) || m.Accepts(e.Key) != nil {
				return
			}
		}
	}
	if args, err := m.Bind(given); err == nil {
		_, _ = m.Run(&module.Call{Host: &host{call: c, args: args}, Args: args})
		c.attemptState = attemptState{}
	}
}
