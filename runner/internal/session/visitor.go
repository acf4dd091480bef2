package session

import (
	"cmp"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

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

// LockView is what was known of a lock at some time. With the zero value, every other run counts as a later one.
type LockView struct {
	at time.Time
	sighting
}

// sighting is what a shell has seen at its start.
type sighting struct {
	scope    string         // the shell's
	visitors []wire.Visitor // nil unless it has gone without the lock
}

// in returns the visitor of one lock.
func (s sighting) in(scope string) wire.Visitor {
	for _, v := range s.visitors {
		if v.Scope == scope {
			return v
		}
	}
	return wire.Visitor{}
}

// InUse reports whether another run had the lock, or might take it again.
func (v LockView) InUse() bool { return v.in(v.scope).Active }

// lockHistory is what a session knows of the lock of one account.
type lockHistory struct {
	latest  sighting
	taken   time.Time // most recently
	machine *machine  // nil until a shell has tried the lock
}

// visit is another run's line in a lock, which this run has replaced. Of several names for a machine, only the
// first to take the lock sees it.
type visit struct {
	wire.Visitor
	found time.Time
}

// ViewLock returns what the session knows of an account's lock now. See also [Config.Look].
// Unlike other methods, it may be called during a round trip.
func (s *Session) ViewLock(in Account) LockView {
	s.locksMu.Lock()
	defer s.locksMu.Unlock()
	return LockView{at: time.Now(), sighting: s.locks[in].latest}
}

// VisitedSince reports whether taking an account's lock has shown that another run may have had it after a view.
// With inherited, the runs that this one succeeds do not count.
func (s *Session) VisitedSince(in Account, view LockView, inherited bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	history := s.locks[in]
	if history.machine == nil {
		return false
	}
	scope := view.scope
	if scope != s.lock.want.Scope { // only the machine's lock is common to both
		scope = ""
	}
	seen := view.in(scope)
	later := history.machine.visitsSince(view.at, scope)
	later = slices.DeleteFunc(later, func(v visit) bool { return inherited && s.succeeds(v.Shell) })
	if len(later) > 0 && later[0].Shell == seen.Shell {
		later = later[1:]
	}
	return len(later) > 0 || seen.Active && history.taken.After(view.at)
}

// noteVisitors follows a batch that may have opened a shell, or taken the lock again.
func (s *Session) noteVisitors(refused bool) {
	in := AccountOf(s.host)
	history := s.locks[in]
	history.latest = sighting{scope: s.shell.lock.Scope}
	found := s.shell.wire.Visitors()
	if s.shell.lock.Take {
		if id := s.shell.wire.Lock(); id != "" || history.machine == nil {
			history.machine = s.manager.machine(id)
		}
		history.machine.addVisits(found)
		if !refused {
			history.taken = time.Now()
		}
	} else {
		history.latest.visitors = found
	}
	s.locksMu.Lock()
	defer s.locksMu.Unlock()
	if s.locks == nil {
		s.locks = map[Account]lockHistory{}
	}
	s.locks[in] = history
}

func (m *machine) addVisits(by []wire.Visitor) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, v := range by {
		m.visits = append(m.visits, visit{v, time.Now()})
	}
}

func (m *machine) visitsSince(at time.Time, scope string) []visit {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(m.visits), func(v visit) bool { return v.Scope != scope || v.found.Before(at) })
}
