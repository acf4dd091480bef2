package session

import (
	"context"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
)

// SameLogin reports whether two connections differ at most in the user that they become, and
// so in their state directory.
func SameLogin(a, b inventory.Connection) bool {
	a.Become, a.State = b.Become, b.State
	return reflect.DeepEqual(a, b)
}

// Redirect says how to reach the host from now on. Each account has a lock of its own, so the
// shell stays open if the login does not change: no other run may get in meanwhile. It is used
// again if the session returns to its account.
func (s *Session) Redirect(host inventory.Host) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.manager.account(host)
	if SameLogin(s.host.Connection, host.Connection) {
		s.kept = append(s.kept, &Session{manager: s.manager, cfg: s.cfg, account: s.account, lock: s.lock})
	} else {
		s.close()
		next.past = s.past
	}
	if i := s.keptAs(host); i >= 0 {
		next, s.lock.id = s.kept[i].account, s.kept[i].lock.id
		s.kept = slices.Delete(s.kept, i, i+1)
	}
	s.account = next
	if open, want := s.shell, s.lock.want; open != nil && (open.broken != nil || open.lock.Take != want.Take || open.lock.Scope != want.Scope) {
		s.closeShell()
	}
}

func (s *Session) keptAs(host inventory.Host) int {
	return slices.IndexFunc(s.kept, func(other *Session) bool { return reflect.DeepEqual(other.host.Connection, host.Connection) })
}

func (s *Session) closeKept() {
	for _, other := range s.kept {
		other.Close()
		s.past.trips += other.past.trips
	}
	s.kept = nil
}

// RunAs runs a script in an account that the session has had before. The script must be safe to
// repeat, since that account's shell may have broken unnoticed.
func (s *Session) RunAs(ctx context.Context, host inventory.Host, script Script) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	other := s.manager.Session(host)
	if i := s.keptAs(host); i >= 0 {
		other = s.kept[i]
	} else {
		defer other.Close()
	}
	var failed error
	for range 2 {
		other.Recover()
		if err = other.Connect(ctx, 1); err != nil {
			return err
		}
		if err = other.Do(ctx, Batch{Scripts: []Script{script}}, func(r Result) { failed = r.Err }); err == nil {
			return failed
		} else if Refused(err) {
			break
		}
	}
	return err
}
