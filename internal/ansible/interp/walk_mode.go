package interp

import (
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks"
)

// mode is where an apply, a check and a lookahead differ on the way through a task, in the order of
// that way. Its implementations are [applying], [check], [lookahead] and [simulating].
type mode interface {
	// configureTemplates says what a template may do, such as run a lookup with effects.
	configureTemplates(w *walker, sc *scope, l *vars.Scope)

	// passesUnknown reports whether the walker goes on although a condition or an argument is unknown.
	passesUnknown() bool

	// skip accounts for a call that has a false condition, and shows it.
	skip(c *call, because *value.Node)

	// reportSkip shows a call that does not apply for another reason.
	reportSkip(c *call, reason string)

	// order completes what the engine must know to order a step among others.
	order(c *call, t tasks.Task, o *program.Ordering)

	// do carries out the steps that a module has asked for.
	do(h *host, to *target, steps []*program.Step) (module.Outcome, error)

	// postpone settles a call that depends on an unknown value. With nil, the call fails.
	postpone(c *call, v program.Verdict, why error) *outcome

	// explain adds the evidence for a result to its verdict. Failed is the call's error, if it has one.
	explain(c *call, v *program.Verdict, result *jinja.Dict, failed error)

	// remember keeps the outcome of a call, and the handlers that it was the first to notify.
	remember(c *call, o *outcome, notified []int)

	// report shows the outcome of a call.
	report(c *call, v program.Verdict, o *outcome)

	// finish ends a task whose result is registered. An error ends the list that it is in.
	finish(w *walker, t *project.Task, sc *scope, o *outcome) error
}

func (w *walker) mode() mode {
	var m mode = applying{}
	switch {
	case w.ahead != nil:
		return w.ahead
	case w.check != nil:
		m = w.check
	}
	if w.inRecipe.simulates() {
		return simulating{m}
	}
	return m
}

// applying is the mode that changes hosts.
type applying struct{}

func (applying) configureTemplates(w *walker, sc *scope, l *vars.Scope) {
	l.Repeat = repeater(w, sc)
	if w.onWorker() {
		l.Record = func(name string, optional bool, compute func() (any, error)) (any, error) {
			return w.recorded(sc.id(), name, optional, compute)
		}
	}
}

func (applying) passesUnknown() bool                             { return false }
func (applying) skip(c *call, because *value.Node)               { c.reportSkip(because, "") }
func (applying) postpone(*call, program.Verdict, error) *outcome { return nil }
func (applying) remember(*call, *outcome, []int)                 {}

func (applying) order(c *call, t tasks.Task, o *program.Ordering) {
	if overlapping, ok := t.(module.Overlapping); ok && c.hasOtherHosts() {
		o.Claims, o.Overlaps = overlapping.Overlaps()
	}
}

func (applying) do(h *host, to *target, steps []*program.Step) (module.Outcome, error) {
	return h.converge(to, steps)
}

func (applying) report(c *call, v program.Verdict, o *outcome) {
	v.Title = c.title()
	v.Site = c.site()
	v.Leftover = c.scope.leftover()
	v.Unchecked, v.Harmless = c.unchecked()
	v.UsesResults = usesResults(c)
	if reported := c.driver.Report(v); o.err != nil {
		o.err = reported
	}
}

func (applying) reportSkip(c *call, reason string) { c.reportSkip(nil, reason) }

func (applying) finish(w *walker, t *project.Task, sc *scope, o *outcome) error {
	if err := w.handlers.updateRecords(w, t, sc, o); o.err == nil {
		return err
	}
	return w.fail(t, sc, o)
}

// sleep pauses the host, and reports whether it has. A check does not, and neither does its lookahead.
func (c *call) sleep(length time.Duration, why string) (bool, error) {
	if c.driver.Check() {
		return false, nil
	}
	return true, c.driver.Sleep(length, c.title(), why)
}
