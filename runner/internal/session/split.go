package session

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// share is the part of a batch that runs as one user.
type share struct {
	oneShot *oneShotSession // nil for the session's own shell
	Batch
	note  *Batch // see [Session.noteMeanwhile]; may be nil
	first int    // the index of its first script in the whole batch
}

// split divides a batch among the session's own shell and its one-shot sessions. Unless ordered is true, the
// shares may run at the same time. None of those gets a shell just to probe ahead: the host would log that,
// and count a refusal, for tasks that may never run.
func (s *Session) split(b Batch) (shares []share, ordered bool) {
	if len(b.Chain) > 0 {
		return s.splitChain(b), true
	}
	empty := Batch{Watch: b.Watch, Slow: b.Slow}
	ordered = s.shell.lacksLock() && s.shell.lock.Take
	if ordered { // nothing is probed before the lock is taken
		shares = append(shares, share{Batch: empty})
	}
	for _, p := range b.Probes {
		g := s.oneShotFor(p.login())
		i := slices.IndexFunc(shares, func(other share) bool { return other.oneShot == g })
		if i < 0 && p.Ahead && g != nil {
			continue
		}
		if i < 0 {
			i, shares = len(shares), append(shares, share{oneShot: g, Batch: empty})
		}
		shares[i].Probes, ordered = append(shares[i].Probes, p), ordered || p.awaits()
	}
	for i, script := range b.Scripts {
		if g := s.oneShotFor(script.Login); len(shares) == 0 || shares[len(shares)-1].oneShot != g {
			shares = append(shares, share{oneShot: g, Batch: empty})
		}
		last := &shares[len(shares)-1]
		if len(last.Scripts) == 0 {
			last.first = i
		}
		last.Scripts, ordered = append(last.Scripts, script), true
	}
	if len(shares) == 0 {
		shares = append(shares, share{Batch: b})
	}
	return shares, ordered
}

// splitChain returns the shares of a batch with a chain, all of whose tasks have the same login. The
// later tasks of other users are not probed, since that would take another round trip either way.
func (s *Session) splitChain(b Batch) (shares []share) {
	g := s.oneShotFor(b.Chain[0].Login)
	b.Then = slices.DeleteFunc(slices.Clone(b.Then), func(p Probe) bool { return s.oneShotFor(p.login()) != g })
	var notify []program.Marker
	for _, l := range b.Chain {
		notify = append(notify, l.Notify...)
	}
	switch {
	case g == nil:
	case len(notify) > 0: // they belong to the session's account
		shares = append(shares, share{Batch: Batch{Scripts: []Script{{Purpose: Notification, Body: ":", Notify: notify}}}, first: -1})
	case s.shell.lacksLock() && !b.unlocked:
		shares = append(shares, share{})
	}
	var note *Batch
	if g != nil {
		b, note = withoutRecord(b)
	}
	return append(shares, share{oneShot: g, Batch: b, note: note})
}

// doShare runs one share.
func (s *Session) doShare(ctx context.Context, sh share, each func(Result)) error {
	var unrecorded error
	pass := func(r Result) {
		if sh.first < 0 {
			unrecorded = r.Err
			return
		}
		if r.Kind == Ran {
			r.ID += sh.first
		}
		each(r)
	}
	if sh.oneShot != nil {
		defer s.noteMeanwhile(ctx, sh.note)()
		return sh.oneShot.run(ctx, s, sh.Batch, pass)
	}
	if err := s.do(ctx, sh.Batch, pass); err != nil || unrecorded == nil {
		return err
	}
	return &fault.HostError{Host: s.host.Name, Err: unrecorded}
}

// doInOrder runs shares one after the other.
func (s *Session) doInOrder(ctx context.Context, shares []share, each func(Result)) error {
	for _, sh := range shares {
		if sh.oneShot != nil {
			s.past.trips++
		}
		if err := s.doShare(ctx, sh, each); err != nil {
			return err
		}
	}
	return nil
}

// doTogether runs shares at the same time, and then passes on their results.
func (s *Session) doTogether(ctx context.Context, shares []share, each func(Result)) error {
	results, errs := make([][]Result, len(shares)), make([]error, len(shares))
	own := slices.IndexFunc(shares, func(sh share) bool { return sh.oneShot == nil })
	if own < 0 {
		s.past.trips++
	}
	view := &Session{account: s.account, lock: s.lock} // the one-shot sessions must not read what the own share alters
	s.oneShots = nil                                   // nor may it close them while they work, as it does if it reconnects
	var running sync.WaitGroup
	for i, sh := range shares {
		keep := func(r Result) { results[i] = append(results[i], r) }
		running.Go(func() {
			errs[i] = fault.Protect(func() error {
				if i == own {
					return s.do(ctx, sh.Batch, keep)
				}
				return sh.oneShot.run(ctx, view, sh.Batch, keep)
			})
		})
	}
	running.Wait()
	s.oneShots = view.oneShots
	if !sameConn(s.conn, view.conn) {
		s.closeOneShots()
	}
	for _, r := range slices.Concat(results...) {
		each(r)
	}
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil && !errors.Is(err, ErrTimedOut) }); i >= 0 {
		return errs[i]
	}
	return cmp.Or(errs...)
}
