package interp

import (
	"errors"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// A play may open a port or create an account, and then log in that way:
//
//	- {user: {name: deploy}}
//	- {command: whoami, remote_user: deploy}
//
// A check makes no such change, so the login fails, but the host is not unreachable. The check tries that login
// once, and then has all tasks that need it wait.

// logins are the ways to reach a host that a check has tried.
type logins struct{ open, closed []inventory.Connection }

func among(all []inventory.Connection, c inventory.Connection) bool {
	return slices.ContainsFunc(all, func(other inventory.Connection) bool { return sameConnection(c, other) })
}

// loginTrial uses one way to reach a host, and in a check notes whether it works.
type loginTrial struct {
	run    *Run
	driver program.Driver
	host   string // the call's own, or its delegate
	shell  inventory.Connection
}

func newLoginTrial(w *walker, to *target) loginTrial {
	t := loginTrial{run: w.run, driver: w.driver, host: w.host, shell: to.shell}
	if to.on != nil {
		t.host = to.on.Name
	}
	return t
}

// withLogins calls f for the host, but only in a check.
func (t loginTrial) withLogins(f func(*logins)) {
	if t.driver.Check() {
		t.run.with(t.host, func(h *hostState) { f(&h.logins) })
	}
}

// waiting returns why the host cannot be reached this way before the planned changes are made, or nil.
func (t loginTrial) waiting() error {
	closed := false
	t.withLogins(func(l *logins) { closed = among(l.closed, t.shell) })
	if !closed {
		return nil
	}
	return &program.Waiting{Why: errors.New("it needs a login that may only work after the planned changes")}
}

// do is [program.Driver.Do] for a login that a planned change may have yet to open. That is
// only considered for a host that has been reached in another way.
func (t loginTrial) do(s *program.Step, ahead program.Lookahead) (program.Outcome, error) {
	if err := t.waiting(); err != nil {
		return program.Outcome{}, err
	}
	o, err := t.driver.Do(s, ahead)
	unreachable := errors.As(err, new(*program.Unreachable))
	t.withLogins(func(l *logins) {
		switch {
		case among(l.open, t.shell):
		case !unreachable:
			l.open = append(l.open, t.shell)
		case len(l.open) > 0 && t.driver.Pending():
			l.closed = append(l.closed, t.shell)
		}
	})
	if waiting := t.waiting(); waiting != nil {
		return o, waiting
	}
	return o, asRefusal(err)
}

// connectOnce stands for waiting for the connection while changes are only planned.
func (t loginTrial) connectOnce() error {
	if err := t.waiting(); err != nil {
		return err
	}
	err := t.driver.Reconnect(time.Nanosecond) // enough for one attempt
	if !errors.As(err, new(*program.Failure)) {
		return classify(err)
	}
	t.withLogins(func(l *logins) { l.closed = append(l.closed, t.shell) })
	return t.waiting()
}
