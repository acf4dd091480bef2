package interp

import (
	"errors"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// A play may open a port or create an account, and then log in that way. A check makes no such
// change, so it tries that login once, and then has all tasks that need it wait.

// logins are the ways to reach a host that a check has tried.
type logins struct{ open, closed []inventory.Connection }

func among(all []inventory.Connection, c inventory.Connection) bool {
	return slices.ContainsFunc(all, func(other inventory.Connection) bool { return sameConnection(c, other) })
}

// withLogins calls f, in check mode, for the host that a target is on.
func (c *call) withLogins(to *target, f func(*logins)) {
	if !c.driver.Check() {
		return
	}
	name := c.host
	if to.on != nil {
		name = to.on.Name
	}
	c.run.with(name, func(h *hostState) { f(&h.logins) })
}

// awaitsLogin returns why a target cannot be reached before the planned changes are made, or nil.
func (c *call) awaitsLogin(to *target) error {
	closed := false
	c.withLogins(to, func(l *logins) { closed = among(l.closed, to.shell) })
	if !closed {
		return nil
	}
	return &program.Waiting{Why: errors.New("it needs a login that may only work after the planned changes")}
}

// doStep is [program.Driver.Do] for a login that a planned change may have yet to open. That is
// only assumed of a host that has been reached in another way.
func (c *call) doStep(to *target, s *program.Step, ahead program.Lookahead) (program.Outcome, error) {
	if err := c.awaitsLogin(to); err != nil {
		return program.Outcome{}, err
	}
	o, err := c.driver.Do(s, ahead)
	unreachable := errors.As(err, new(*program.Unreachable))
	c.withLogins(to, func(l *logins) {
		switch {
		case among(l.open, to.shell):
		case !unreachable:
			l.open = append(l.open, to.shell)
		case len(l.open) > 0 && c.driver.Pending():
			l.closed = append(l.closed, to.shell)
		}
	})
	if waiting := c.awaitsLogin(to); waiting != nil {
		return o, waiting
	}
	return o, asRefusal(err)
}

// tryLogin stands for waiting for the connection while changes are only planned.
func (c *call) tryLogin(to *target) error {
	if err := c.awaitsLogin(to); err != nil {
		return err
	}
	err := c.driver.Reconnect(time.Nanosecond) // enough for one attempt
	if !errors.As(err, new(*program.Failure)) {
		return classify(err)
	}
	c.withLogins(to, func(l *logins) { l.closed = append(l.closed, to.shell) })
	return c.awaitsLogin(to)
}
