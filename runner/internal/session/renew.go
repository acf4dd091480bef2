package session

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/connect/newlogin"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
)

// A shell keeps the limits, groups and variables that it started with, but the tasks of a playbook
// expect those of a new login. So the shell watches the files that decide them, and is replaced
// once one has changed.

// freshness is what is known of the login of a shell.
type freshness struct {
	watched  bool      // see [wire.Batch.Watch]
	changed  bool      // the shell has applied changes
	checked  time.Time // when a batch with a check last ended
	chains   int64     // see [Manager.chains]; at that check
	outdated bool      // it has said so, and takes no more batches
}

// recently is for how long a check holds if the run makes no other change. It is short, since a
// background job may make one.
const recently = 100 * time.Millisecond

// needsLogin reports whether any script of the batch expects a new login.
func (b *Batch) needsLogin() bool {
	return slices.ContainsFunc(b.Probes, Probe.hasLogin) || slices.ContainsFunc(b.Scripts, func(s Script) bool { return s.Login != nil })
}

func (p Probe) login() *program.Login {
	if p.Step == nil {
		return nil
	}
	return p.Step.Login
}

func (p Probe) hasLogin() bool { return p.login() != nil }

// begin writes the start of a batch's program.
// Chains is how many the run has sent to any host.
func (f *freshness) begin(b *Batch, out *wire.Batch, oneShot bool, chains int64) {
	switch {
	case oneShot && len(b.Chain) < 2 && len(b.Then) == 0: // nothing in its only batch follows a change
	case f.watched && b.needsLogin() && chains > 0 && (chains != f.chains || time.Since(f.checked) > recently):
		out.Fresh()
	case !f.watched && b.Watch && b.alone && chains == 0 && len(b.Chain) == 0 && !slices.ContainsFunc(b.Probes, Probe.awaits):
		out.WatchAfter() // nothing changes the login meanwhile
		f.watched = true
	case !f.watched && (b.Watch || b.needsLogin()):
		out.Watch()
		f.watched = true
	}
	f.changed = f.changed || len(b.Chain) > 0
}

// end takes note of a batch that has succeeded, if it has checked the login after its chain. Chains is
// as for [freshness.begin].
//
// A shell whose login the chain has changed is kept until a task needs a new one. It can still remove
// the records of handlers, even if the change was to withdraw sudo.
func (f *freshness) end(b *Batch, chains int64) {
	if b.outdated {
		f.watched = false
	} else if len(b.Then) > 0 && b.needsLogin() {
		f.checked, f.chains = time.Now(), chains+1
	}
}

// stale reports whether the shell must be replaced before it runs the batch.
func (f freshness) stale(b *Batch) bool {
	return f.outdated || f.changed && !f.watched && (b.Watch || b.needsLogin())
}

// renew opens a new shell. It returns a function that ends the old one, which keeps the lock until
// the new one has joined it.
func (s *Session) renew(ctx context.Context) (retire func(), err error) {
	old := s.shell.wire
	s.manager.holdings.shells.Delete(s.shell)
	s.shell = nil
	s.past.trips += old.Trips
	s.past.responded, s.past.group, s.past.boot = true, 0, old.Boot()
	ctx = newlogin.WithWarning(ctx, func(cause error) {
		s.cfg.Events.WarnOf(s.host.Name, warning.SSHSetup.Labelf(
			"%s: tasks keep the old groups and limits of your master connection, because a new login failed: %v", s.host.Name, cause))
	})
	err = s.connect(newlogin.Require(ctx), 1)
	if refused, ok := errors.AsType[*transport.BecomeError](err); ok { // the connection is not lost
		err = &fault.HostError{Host: s.host.Name, Err: refused}
	}
	return func() { go old.Finish(grace) }, err
}
