package session

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// Lock says how a shell takes the host's lock. The zero value takes none.
type Lock struct {
	Take     bool
	Optional bool          // if another run holds it, go on without it
	Wait     time.Duration // 0 means half a second
	Scope    string        // see [wire.Options]

	Patience time.Duration // how long new shells go on trying, while the run may hold other locks; see turn.go
	Brief    bool          // see [Session.Yield]
}

type lockState struct {
	want    Lock
	id      string   // see [Status.LockID]
	evict   string   // a dead run whose shells the next shell kills
	evicted []string // each run is tried once
	turn    turn
	spare   bool // see [wire.Options.Spare]

	unrecorded bool // the last batch that was to record pending handlers could not; see [recordFilter]
}

// SetLock says how shells take the lock from now on. It does not affect an open one.
func (s *Session) SetLock(l Lock) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lock.want = l
}

func (s *Session) shellOptions() wire.Options {
	o, l := wire.Options{State: s.host.Connection.State, OneShot: s.isOneShot}, &s.lock
	o.Run, o.Scope, o.Within = s.manager.id, l.want.Scope, s.manager.within
	if !l.want.Take {
		o.Look = s.cfg.Look && !s.isOneShot
		return o
	}
	o.Owner, o.LockWait = s.manager.owner, l.want.Wait
	o.Spare = l.spare
	if IsControlNode(s.host) {
		o.Owner += commandLabel()
	}
	if l.want.Patience > 0 {
		o.LockWait = l.turn.wait
		o.Within = slices.Concat(o.Within, l.turn.shares)
		o.Blocked = append([]string{o.Run}, l.turn.blocked...)
		l.turn = turn{}
	}
	if l.evict != "" {
		o.Ends, l.evict = wire.Shells{Run: l.evict, Jobs: s.succeeds(l.evict)}, ""
	} else if s.past.group > 0 { // the host may not have noticed that its connection broke
		o.Ends = wire.Shells{Run: s.manager.id, Group: s.past.group}
	}
	return o
}

// succeeds reports whether this run takes over from another; see [Config.Succeeds].
func (s *Session) succeeds(run string) bool {
	id, _, _ := strings.Cut(run, " ")
	return slices.Contains(s.cfg.Succeeds, id)
}

// canRetry reports whether a new shell can get past an error of the lock, and prepares for it: the
// state directory cannot be used, the lock is optional, or its holder is a run that this one succeeds,
// or a dead run of this control node that has left no job.
func (s *Session) canRetry(err error) bool {
	l := &s.lock
	if err == wire.ErrNeedsSpare {
		l.spare = true
		return true
	}
	e, ok := errors.AsType[*wire.LockedError](err)
	if !ok {
		return false
	}
	if l.want.Optional {
		l.want = Lock{Scope: l.want.Scope}
		return true
	}
	for _, run := range e.Runs {
		if _, presence, _ := strings.Cut(run, " "); !slices.Contains(l.evicted, run) && (s.succeeds(run) || !e.Jobs && isOver(presence)) {
			l.evict, l.evicted = run, append(l.evicted, run)
			s.cfg.Events.Progress("", s.host.Name, "taking over the lock", "from a dead run: "+e.Holder)
			return true
		}
	}
	if e.Jobs {
		s.warnOfHolder(e)
	}
	return false
}

func (s *Session) warnOfHolder(e *wire.LockedError) {
	holder, _, _ := strings.Cut(e.Holder, "; ") // the number of its shells varies
	s.cfg.Events.WarnOf(s.host.Name, warning.LockHeld.Labelf("%s: waiting for the lock, which is held by %s", s.host.Name, holder))
}
