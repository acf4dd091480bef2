package converge

import (
	"context"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// The steps in a delegate's queue use its shell one at a time. If that keeps them waiting, or the
// delegate needs the shell itself, they get lanes: further shells, each with a [Host] of its own, so
// that steps share no state.

// extraShellDelay is how long steps wait for one of them to finish before they open lanes. It is about
// what a new shell costs, so quick commands need none.
const extraShellDelay = 40 * time.Millisecond

// delegateShells hands out the shells of a delegate. Lanes serve all batches of a play, and last until the
// delegate is part of a job itself, or gives up its lock. The queue's mutex guards the pools, too.
type delegateShells struct {
	queue
	pools       []*shellPool
	closedTrips int // round trips of the lanes that are closed

	ownInUse  bool       // a step has the delegate's own shell
	ownUsedBy *shellPool // most recently; its lanes may share the delegate's login
}

// shellPool is the shells of one account.
type shellPool struct {
	sample *program.Step // the first that has used it
	idle   []*Host
	users  int

	// These are reset whenever nobody uses the pool.
	newShell func() *Host // nil until the first user's shell has responded
	refused  bool         // a lane could not be opened, so no more are tried
	progress time.Time    // when a step last finished
}

// join adds a ticket to the end of the queue.
func (l *delegateShells) join(entry *queueEntry, busy bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := slices.IndexFunc(l.pools, func(p *shellPool) bool {
		return sameAccount(*p.sample.On, entry.account()) && hasOwnShell(p.sample) == hasOwnShell(entry.step)
	})
	if i < 0 {
		i = len(l.pools)
		l.pools = append(l.pools, &shellPool{sample: entry.step})
	}
	entry.pool = l.pools[i]
	entry.delegateBusy = busy
	l.entries = append(l.entries, entry)
}

// take waits for the ticket's turn, and returns the delegate or one of its lanes.
func (l *delegateShells) take(ctx context.Context, entry *queueEntry) *Host {
	for {
		h := l.next(entry)
		if entry.takesLock() || h.works(ctx) {
			return h
		}
		h.session.Close()
		l.discardShell(entry)
	}
}

// next assigns a shell to the ticket. A lane may not work.
func (l *delegateShells) next(entry *queueEntry) *Host {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		if l.isNext(entry) {
			entry.shell = l.choose(entry)
		}
		if entry.shell != nil {
			break
		}
		l.wait()
	}
	entry.first = entry.pool.users == 0
	entry.pool.users++
	l.changed.Broadcast()
	return entry.shell
}

// isNext reports whether the ticket is the first of its pool that lacks nothing but a shell.
func (l *delegateShells) isNext(entry *queueEntry) bool {
	blocked := func(entry *queueEntry) bool { return slices.ContainsFunc(l.before(entry), entry.conflicts) }
	goesFirst := func(other *queueEntry) bool { return other.pool == entry.pool && other.shell == nil && !blocked(other) }
	return !blocked(entry) && !slices.ContainsFunc(l.before(entry), goesFirst)
}

// choose returns nil if the ticket has to wait. All but the first user of a pool wait until that one's
// shell has responded, so a host that is down, locked or refuses the login is not tried by all at once.
func (l *delegateShells) choose(entry *queueEntry) *Host {
	p := entry.pool
	if p.users == 0 {
		l.closeIdle(p, func(shell *Host) bool { return shell.Failed() || !shell.session.Status().Open })
	}
	loginInUse := l.ownUsedBy != nil && l.ownUsedBy != p && l.ownUsedBy.users > 0 // by the shells of another account
	if !entry.delegateBusy && !l.ownInUse && !loginInUse {
		l.ownInUse = true
		l.ownUsedBy = p
		return entry.delegate
	}
	if p.users > 0 && p.newShell == nil {
		return nil
	}
	if i := slices.IndexFunc(p.idle, func(shell *Host) bool { return !shell.Failed() }); i >= 0 {
		shell := p.idle[i]
		p.idle = slices.Delete(p.idle, i, i+1)
		return shell
	}
	if p.users == 0 {
		return entry.shellWithOwnLogin()
	}
	if p.refused {
		return nil
	}
	if left := time.Until(p.progress.Add(extraShellDelay)); left > 0 {
		time.AfterFunc(left, l.wake)
		return nil
	}
	return p.newShell()
}

func (l *delegateShells) wake() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changed.Broadcast()
}

// shellWithOwnLogin returns a lane with a login of its own.
func (entry *queueEntry) shellWithOwnLogin() *Host {
	f := entry.delegate.fleet
	s := f.cfg.Open(entry.account())
	if real, ok := s.(*session.Session); ok {
		real.KeepUploads()
	}
	return newExtraShell(f, entry.account(), s)
}

// shareLogin lets other steps open lanes that share the login of the ticket's shell, which has responded.
func (l *delegateShells) shareLogin(entry *queueEntry) {
	h := entry.shell
	s, ok := h.session.(*session.Session)
	if !ok {
		return
	}
	in := h.inventory
	newSession := s.ExtraShells()
	scope := h.Lock.scope
	whole := h.Lock.whole
	l.mu.Lock()
	defer l.mu.Unlock()
	p := entry.pool
	if p.newShell == nil {
		l.closeIdle(p, func(shell *Host) bool { return !sameAccount(shell.inventory, in) })
		p.progress = time.Now()
	}
	p.newShell = func() *Host {
		shell := newExtraShell(h.fleet, in, newSession())
		shell.Lock.scope = scope
		shell.Lock.whole = whole
		return shell
	}
	l.changed.Broadcast()
}

// discardShell takes back a lane that does not work. If it has worked before, only its connection is gone.
func (l *delegateShells) discardShell(entry *queueEntry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	entry.pool.refused = entry.pool.refused || entry.shell.delegations.steps == 0
	l.closedTrips += entry.shell.session.Status().Trips
	l.releaseShell(entry)
}

// leave takes the ticket out of the queue, and its shell back.
func (l *delegateShells) leave(entry *queueEntry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.remove(entry)
	switch {
	case entry.shell == nil:
		return
	case entry.shell.delegations.isExtraShell:
		entry.pool.idle = append(entry.pool.idle, entry.shell)
		entry.delegate.seen.noteExtraShell()
	default:
		l.ownInUse = false
	}
	entry.pool.progress = time.Now()
	l.releaseShell(entry)
}

func (l *delegateShells) releaseShell(entry *queueEntry) {
	p := entry.pool
	entry.shell = nil
	p.users--
	if p.users == 0 {
		p.newShell = nil
		p.refused = false
	}
	l.changed.Broadcast()
}

// closeIdle needs the mutex.
func (l *delegateShells) closeIdle(p *shellPool, match func(*Host) bool) {
	p.idle = slices.DeleteFunc(p.idle, func(shell *Host) bool {
		if !match(shell) {
			return false
		}
		shell.session.Close()
		l.closedTrips += shell.session.Status().Trips
		return true
	})
}

// close closes the lanes of the pools that are not in use. In the others, lanes may share a login.
func (l *delegateShells) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.pools {
		l.closeIdle(p, func(*Host) bool { return p.users == 0 })
	}
}

// trips leaves out the lanes that are in use.
func (l *delegateShells) trips() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.closedTrips
	for _, p := range l.pools {
		for _, shell := range p.idle {
			n += shell.session.Status().Trips
		}
	}
	return n
}

func newExtraShell(f *Fleet, in inventory.Host, s Session) *Host {
	shell := hostWith(f, in, s)
	shell.delegations.isExtraShell = true
	shell.seen.primed = true
	return shell
}

// works reports whether a lane has a shell that responds, and shares the lock.
func (h *Host) works(ctx context.Context) bool {
	h.session.Recover()
	return h.session.Connect(ctx, 1) == nil && h.session.Do(ctx, session.Batch{}, func(session.Result) {}) == nil
}
