package interp

import (
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// mode is where an apply, a check and a lookahead differ on the way through a task, in the order of
// that way. Its implementations are [applying], [check] and [lookahead].
type mode interface {
	// equip says what a template may do, such as run a lookup with effects.
	equip(w *walker, sc *scope, l *vars.Scope)

	// guess reports whether the walker goes on although a condition or an argument is unknown.
	guess() bool

	// skip accounts for a call whose conditions are false.
	skip(c *call)

	// reportSkip shows a call that does not apply: because of a false condition, or else for a reason.
	reportSkip(c *call, because *value.Node, reason string)

	// do carries out the steps that a module has asked for.
	do(h *host, to *target, steps []*program.Step) (module.Outcome, error)

	// postpone settles a call that depends on an unknown value. With nil, the call fails.
	postpone(c *call, v program.Verdict, why error) *outcome

	// remember keeps the outcome of a call, and the handlers that it was the first to notify.
	remember(c *call, o *outcome, notified []int)

	// report shows the outcome of a call.
	report(c *call, v program.Verdict, o *outcome)

	// finish ends a task whose result is registered. An error ends the list that it is in.
	finish(w *walker, t *project.Task, sc *scope, o *outcome) error
}

func (w *walker) mode() mode {
	switch {
	case w.ahead != nil:
		return w.ahead
	case w.check != nil:
		return w.check
	}
	return applying{}
}

// applying is the mode that changes hosts.
type applying struct{}

func (applying) equip(w *walker, sc *scope, l *vars.Scope) {
	l.Repeat = w.repeater(sc)
	if w.onWorker() {
		l.Record = func(name string, optional bool, compute func() (any, error)) (any, error) {
			return w.recorded(sc.id(), name, optional, compute)
		}
	}
}

func (applying) guess() bool                                     { return false }
func (applying) skip(*call)                                      {}
func (applying) postpone(*call, program.Verdict, error) *outcome { return nil }
func (applying) remember(*call, *outcome, []int)                 {}

func (applying) do(h *host, to *target, steps []*program.Step) (module.Outcome, error) {
	return h.converge(to, steps)
}

func (applying) report(c *call, v program.Verdict, o *outcome) {
	v.Title, v.Site, v.Unchecked, v.Leftover = c.title(), c.site(), c.unchecked(), c.scope.leftover()
	if reported := c.driver.Report(v); o.err != nil {
		o.err = reported
	}
}

func (applying) reportSkip(c *call, because *value.Node, reason string) {
	c.reportSkip(because, reason)
}

func (applying) finish(w *walker, t *project.Task, sc *scope, o *outcome) error {
	if err := w.updateRecords(t, sc, o); o.err == nil {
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
