package session

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
)

// ErrTimedOut says that the last result of a batch was a timeout. The shell was
// killed, and the rest of the batch did not run.
var ErrTimedOut = errors.New("a script timed out")

// Do runs the batch and calls each with every result as it arrives; each must not
// call the session. If the context is canceled, the running script is killed.
//
// The error is [ErrTimedOut], a [*fault.HostError], a [*fault.LockedError] or the
// context's. After an error the shell is broken until [Session.Recover]. See also [Unsent].
func (s *Session) Do(ctx context.Context, b Batch, each func(Result)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	b.chainSent = new(bool)
	var err error
	switch {
	case b.job() != "":
		err = s.doJob(ctx, b, each)
	case s.lock.want.Brief && b.onlyWaits():
		s.yield()
		b.unlocked = true
		err = s.roundTrip(ctx, b, each)
	default:
		err = s.roundTrip(ctx, b, each)
	}
	if lost, ok := errors.AsType[*fault.HostError](err); ok && lost.Lost && len(b.Chain) > 0 && !*b.chainSent {
		lost.Err = &unsentError{lost.Err}
	}
	return err
}

// unsentError wraps why a host was lost; see [Unsent].
type unsentError struct{ error }

func (e *unsentError) Unwrap() error { return e.error }

// Unsent reports whether a host was lost before it got a chain, so that none of that can have run.
func Unsent(err error) bool { return fault.Is[*unsentError](err) }

var errEndedIdle = errors.New("the connection has ended while it was idle")

func (s *Session) roundTrip(ctx context.Context, b Batch, each func(Result)) error {
	if s.shell != nil && s.shell.broken == nil && s.shell.wire.Exited() {
		s.shell.broken = errEndedIdle
	}
	switch {
	case s.shell == nil:
		return &fault.HostError{Host: s.host.Name, Lost: true, Err: errNoConnection}
	case s.shell.broken != nil: // perhaps by another host's query, so its type must not leak
		return &fault.HostError{Host: s.host.Name, Lost: true, Err: errors.New(s.shell.broken.Error())}
	}
	defer s.manager.machine(s.lock.id).enter(b.use())()
	shares, ordered := s.split(b)
	var err error
	if ordered || len(shares) == 1 {
		err = s.doInOrder(ctx, shares, each)
	} else {
		err = s.doTogether(ctx, shares, each)
	}
	if lost, ok := errors.AsType[*fault.HostError](err); ok && lost.Lost && s.shell != nil && s.shell.broken == nil {
		s.shell.broken = lost.Err // a one-shot session has noticed it first
	}
	return err
}

// do runs a batch in the session's own shell.
func (s *Session) do(ctx context.Context, b Batch, each func(Result)) error {
	b.alone = !s.isOneShot && s.manager.sessions.Load() == 1
	since := time.Now()
	for ctx.Err() == nil {
		if s.shell.login.stale(&b) {
			if b.onlyAhead() { // see [Session.split]
				return nil
			}
			retire, err := s.renew(ctx)
			defer retire()
			if err != nil {
				return err
			}
			b.Watch = true
		}
		began := false
		opens := s.shell.lacksLock()
		records := recordFilter{batch: &b, each: each, retry: !s.lock.unrecorded}
		err := s.shell.dispatch(ctx, s.host.Name, &b, &s.manager.chains, func(r Result) { began = true; records.take(r) })
		s.warnOfShortage()
		if opens {
			s.noteVisitors(fault.Is[*wire.LockedError](err))
		}
		if err == nil && len(b.Chain)+len(b.Scripts) > 0 {
			s.lock.unrecorded = records.failed
			s.shell.login.outdated = s.shell.login.outdated || records.failed
		}
		if records.finish(err) {
			continue
		}
		s.manager.latest.Store(s.shell)
		s.lock.id = cmp.Or(s.shell.wire.Lock(), s.lock.id)
		if err == wire.ErrOutdated {
			s.shell.broken, s.shell.login.outdated, err = nil, true, nil
			if !began {
				continue
			}
		}
		if err == nil {
			if s.shell.lock.Take && !s.lock.want.Brief {
				s.manager.holdings.shells.LoadOrStore(s.shell, s.host.Connection.State)
			}
			if len(b.Chain) > 0 {
				s.uploads.unused = nil // the chain has removed them
			}
			return nil
		}
		if !s.canRetry(err) && !s.waitsForTurn(ctx, err, since) {
			return s.classify(err)
		}
		s.closeShell() // none of the batch has run
		if err := s.connect(ctx, 1); err != nil {
			return err
		}
		if locked, ok := errors.AsType[*wire.LockedError](err); ok && s.lock.want.Patience > 0 {
			s.cfg.Events.Progress("", s.host.Name, "waiting for the lock", "held by "+locked.Holder)
		}
	}
	return ctx.Err()
}

// classify turns the error of a shell into that of its host.
func (s *Session) classify(err error) error {
	var locked *wire.LockedError
	switch {
	case err == ErrTimedOut:
		return err
	case errors.As(err, &locked):
		return fault.Locked(s.host.Name, locked.Holder, locked.Groups)
	case fault.Is[*wire.NoLockError](err), fault.Is[*fault.SilentError](err): // nothing has run
		return &fault.HostError{Host: s.host.Name, Err: err}
	case Stalled(err):
		s.past.stalled = err
	case Garbled(err):
		_ = s.conn.Close() // the host may never stop sending
	}
	lost := s.shell.wire.Greeted() || s.past.responded && !Refused(err)
	return &fault.HostError{Host: s.host.Name, Lost: lost, Err: err}
}

// Garbled reports whether a host sent something other than what it was asked for.
// Its next response could not be trusted either.
func Garbled(err error) bool { return fault.Is[*wire.DisorderError](err) }

// Stalled reports whether a host stopped responding outside a script. The session does
// not connect to it again, since each attempt would hold up the other hosts as long.
func Stalled(err error) bool { return fault.Is[*fault.StalledError](err) }

// Refused reports whether sudo, su or doas has not started a shell. Trying again at once would only
// add to the host's log.
func Refused(err error) bool { return fault.Is[*transport.BecomeError](err) }

// Exited reports whether a shell ended for another reason than sudo, as it does on a
// host that is shutting down or still booting.
func Exited(err error) bool {
	return fault.Is[*wire.EndedError](err) && !Refused(err)
}
