package lockout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/transport"
)

const (
	// maxRefusals is how many logins a host may refuse before it is told to undo the run. More would only
	// get the account locked, or the control node banned.
	maxRefusals = 2

	// undoWait is how long hrun waits for an undo that the host says is running.
	undoWait = installWait + 5*time.Minute
)

// Verdict is how a host has been settled.
type Verdict struct {
	Err     error  // nil if the host keeps the run's changes
	Output  string // of the undo
	Pending bool   // the host keeps the changes, but their handlers have yet to run

	// Former is set if only a login of the undone run works.
	Former *inventory.Connection
}

// Settle disarms the host if a new login works. Otherwise it waits until the host has undone the run.
// Complete means that the host's work has not ended early. Once the context is canceled, Settle still
// tries one login, but waits for nothing.
//
// The login stays open, so a later change can arm the host again without another one.
func (h *Host) Settle(ctx context.Context, complete bool, progress func(line string)) Verdict {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, w := range h.watchers {
		w.stop()
		w.settled = true
	}
	var rejected error
	if complete {
		rejected = h.load(context.WithoutCancel(ctx))
	}
	s := &settlement{host: h, cause: rejected, rejected: rejected != nil, complete: complete, began: time.Now(), progress: progress}
	s.expectBy = s.began.Add(s.patience())
	for {
		err := s.step(ctx)
		if s.over() || time.Now().After(s.expectBy) {
			break
		}
		if err := h.cfg.Timing.Sleep(ctx, s.pause(err)); err != nil {
			break
		}
	}
	v := s.verdict(ctx)
	h.failure = v.Err
	if v.Err != nil {
		h.close()
	} else {
		h.warnOfUnloaded()
	}
	return v
}

// settlement is the state of one call of [Host.Settle].
type settlement struct {
	host     *Host
	complete bool
	progress func(line string)

	began     time.Time // moves to the end of a pause for the host's limit
	diagnosed bool
	expectBy  time.Time // when to stop waiting for the host
	cause     error     // why the first new login has failed; may be nil
	rejected  bool      // see [Error]
	refusals  int
	failures  int       // steps in a row that have got no answer
	firedAt   time.Time // when hrun learned of it; zero until then
}

// patience is how long a silent host is waited for. It may have just begun to reboot.
func (s *settlement) patience() time.Duration { return 3*s.host.cfg.Within + time.Minute }

func (s *settlement) some(match func(state) bool) bool {
	return slices.ContainsFunc(s.host.watchers, func(w *watcher) bool { return match(w.state()) })
}

func (s *settlement) all(match func(state) bool) bool {
	return !s.some(func(st state) bool { return !match(st) })
}

func isKept(st state) bool { return st == kept }

func (s *settlement) over() bool { return s.all(isKept) || s.all(state.finished) }

// step makes one attempt at what is due, and returns why the host has not answered, if it has not.
func (s *settlement) step(run context.Context) error {
	ctx := context.WithoutCancel(run)
	if s.some(state.fired) {
		return s.followUndo(ctx)
	}
	err := s.host.tryLogins(ctx, s.host.armed())
	if err == nil && s.some(state.fired) {
		return s.followUndo(ctx)
	}
	if err == nil {
		return s.disarm(ctx)
	}
	s.cause = cmp.Or(s.cause, reason(err))
	s.progress(reason(err).Error())
	if s.refusals == 0 && errors.Is(err, transport.ErrLoginRefused) {
		for _, w := range s.host.armed() {
			w.addRestoredKey(ctx)
		}
	}
	if refused(err) {
		s.refusals++
	} else if !s.diagnosed && run.Err() == nil {
		s.diagnose(ctx)
	}
	if s.refusals >= maxRefusals || time.Since(s.began) >= s.host.cfg.Within || run.Err() != nil {
		s.fire(ctx)
	}
	return err
}

// diagnose asks the host why it has turned a connection away. If it limits their rate, both sides wait.
func (s *settlement) diagnose(ctx context.Context) {
	s.diagnosed = true
	for _, w := range s.host.armed() {
		w.renewing.Wait()
		err := w.askOpen(ctx, w.scripts.diagnose())
		if err != nil {
			return
		}
		w.addRestoredPorts(ctx)
	}
	if !s.host.limitsLogins() {
		return
	}
	for _, w := range s.host.armed() {
		_ = w.askOpen(ctx, w.scripts.renew(session.LimitPause+s.host.cfg.Within)) // a watcher that fires says so later
	}
	s.progress("waiting, since the host limits new connections")
	s.began = time.Now().Add(session.LimitPause)
	s.expectBy = s.began.Add(s.patience())
}

func (s *settlement) disarm(ctx context.Context) error {
	for _, w := range s.host.armed() {
		err := w.ask(ctx, w.scripts.disarm(s.complete))
		if err != nil || w.state() != kept {
			return err
		}
	}
	return nil
}

// fire starts the undo over the logins that are still open. Without one, the lease runs out. A new login that
// works before then still disarms the host.
func (s *settlement) fire(ctx context.Context) {
	for _, w := range s.host.armed() {
		err := w.askWithin(ctx, w.scripts.fireWait(), w.scripts.fire())
		if err == nil && w.last.Load().rebooting {
			s.expectBy = time.Now().Add(s.patience())
		}
	}
}

// followUndo has all accounts undo the run, and asks how far they are.
func (s *settlement) followUndo(ctx context.Context) (first error) {
	s.progress("the host is undoing the run")
	if s.firedAt.IsZero() {
		s.firedAt = time.Now()
	}
	for _, w := range s.host.watchers {
		if w.state().finished() {
			continue
		}
		err := w.askWithin(ctx, w.scripts.fireWait(), w.scripts.follow())
		if err != nil {
			first = cmp.Or(first, w.askNew(ctx, w.scripts.follow()))
		}
	}
	if first == nil && time.Since(s.firedAt) < undoWait {
		s.expectBy = time.Now().Add(s.patience())
	}
	return first
}

func (s *settlement) pause(err error) time.Duration {
	justFired := s.some(state.fired) && s.firedAt.IsZero()
	if err == nil || justFired {
		s.failures = 0
		return time.Second / 2
	}
	s.failures++
	within := s.host.cfg.Within
	elapsed := time.Since(s.began)
	switch {
	case elapsed < 0:
		return -elapsed
	case elapsed >= within && s.host.limitsLogins():
		return session.LimitPause
	case s.failures == 2 && !s.some(state.fired) && elapsed+session.LimitPause < within*3/4: // for a limit on the way to the host
		return session.LimitPause
	}
	return backoff(s.failures, within)
}

// backoff returns the time until the next login, after some have failed in a row. A firewall that limits
// their rate would otherwise never let one through.
func backoff(failures int, within time.Duration) time.Duration {
	return max(min(time.Second<<min(failures, 4), within/4), session.RedialPause)
}

// refused reports whether the host was reached, and has not let hrun in.
func refused(err error) bool {
	return errors.Is(err, transport.ErrLoginRefused) || session.Refused(err) || session.Exited(err) || fault.Is[*transport.HostKeyError](err)
}

func (s *settlement) verdict(ctx context.Context) (v Verdict) {
	for _, w := range s.host.watchers {
		last := w.last.Load()
		v.Output += last.output
		v.Pending = v.Pending || last.pending
		if w.usesFormer() {
			v.Former = &w.way.Load().Connection
		}
	}
	if s.all(isKept) {
		return v
	}
	cfg := s.host.cfg
	e := &Error{Scope: cfg.Scope, Cause: s.cause, Rejected: s.rejected, Within: cfg.Within, Run: cfg.Run}
	switch {
	case !s.some(state.fired) && slices.ContainsFunc(s.host.watchers, func(w *watcher) bool { return w.needsLogin }):
		e.Outcome = Cut
	case !s.some(state.fired):
		e.Outcome = Unknown
	case !s.over():
		e.Outcome = Undoing
	default:
		e.Outcome = outcomeOf(v.Output, s.some(func(st state) bool { return st == partial }))
	}
	if s.over() {
		e.After = s.tryAgain(ctx)
	}
	return Verdict{Err: e, Output: summarize(v.Output)}
}

// tryAgain returns why a new login fails even after the undo, or nil. sshd may need a moment to restart.
func (s *settlement) tryAgain(run context.Context) error {
	ctx := context.WithoutCancel(run)
	err := s.host.tryLogins(ctx, s.host.watchers)
	if err != nil && run.Err() == nil {
		pause := session.RedialPause
		if s.host.limitsLogins() {
			pause = session.LimitPause
		}
		_ = s.host.cfg.Timing.Sleep(run, pause)
		err = s.host.tryLogins(ctx, s.host.watchers)
	}
	if err != nil {
		return reason(err)
	}
	return nil
}
