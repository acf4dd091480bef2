package session

import (
	"cmp"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// Visitor is the last shell of another run that has taken a lock. The zero value is none.
type Visitor = wire.Visitor

// visits is what a session has seen of the lock of one account.
type visits struct {
	last    Visitor
	machine *machine // nil unless the lock was taken since last was seen
}

// Visitor returns the last visitor that the run has seen in an account of the host. Shells see it when they
// take the lock, and others when they start, if [Config.Look] is set.
func (s *Session) Visitor(in Account) Visitor {
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.visits[in]
	if v.machine == nil {
		return v.last
	}
	return Visitor{Shell: cmp.Or(v.machine.visitor(""), v.last.Shell)}
}

// noteVisitor follows the first batch of a shell, or one that has taken the lock again.
func (s *Session) noteVisitor() {
	found := s.shell.wire.Visitor()
	in := AccountOf(s.host)
	v := s.visits[in]
	switch {
	case s.shell.wire.Lock() != "":
		v.machine = s.manager.machine(s.shell.wire.Lock())
		v.machine.visitor(found.Shell)
	case found != Visitor{} || s.shell.lock.Take:
		v.machine = nil
	default:
		return
	}
	v.last = Visitor{Shell: cmp.Or(found.Shell, v.last.Shell), Active: found.Active}
	if s.visits == nil {
		s.visits = map[Account]visits{}
	}
	s.visits[in] = v
}

// Account identifies one of the locks of a host.
type Account struct{ login, becomes string }

// AccountOf returns the account in which a host's shell runs.
func AccountOf(host inventory.Host) Account {
	a := Account{login: host.Connection.User}
	if become := host.Connection.Become; become.Enabled {
		a.becomes = cmp.Or(become.User, "root")
	}
	return a
}

// visitor records a shell unless it is empty, and returns the last one. Of several names for a machine,
// only the first to take the lock sees it.
func (m *machine) visitor(shell string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lastVisitor = cmp.Or(shell, m.lastVisitor)
	return m.lastVisitor
}
