package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks"
)

// maxAhead is how many tasks a lookahead visits at most, including those that it skips.
const maxAhead = 4096

// lookahead is the [mode] of a walker that only finds out which steps will be needed. It
// changes nothing outside itself and reports nothing. Where it lacks a value it guesses, and
// it ignores failures: the real walk decides everything again, except for the changes that it
// is certain of.
type lookahead struct {
	submit           program.Speculate
	visited          int
	ended            bool
	conditionUnknown bool // a condition of the current task is only assumed to hold

	certain       bool     // see certainty.go
	from          *target  // of the change that it has started at, if it is certain
	aheadOfOthers bool     // it has reached a task that other hosts have yet to reach
	sources       []string // see [program.Ordering.Sources]
}

// end stops the lookahead at the next task, because the real walk will drop all observations there.
func (l *lookahead) end() { l.ended = true }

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
	s.Volatile = w.endChain
	s.Acts = l.end
	s.Sought = l.noteSource
	s.Foreign = w.noteReadOfOtherHosts
}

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

// finish hides a result from the later tasks while other hosts rely on what those do.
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

// lookAhead runs first, and then all that is expected, on a copy of the walker.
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
