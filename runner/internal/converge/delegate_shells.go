package converge

import (
	"context"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// The steps in a delegate's queue use its shell one at a time. That is too slow if ten hosts each delegate
// "sleep 5", and impossible while the delegate needs its shell itself. Such steps get extra shells.
//
// Invariant: a shell serves one step at a time, and each extra shell has a [Host] of its own, so steps that
// run together share no state. See TestDelegatedCommandsRunAtTheSameTime.

// extraShellDelay is how long steps wait for one of them to finish before they open extra shells. It is
// about what a new shell costs, so quick commands need none.
const extraShellDelay = 40 * time.Millisecond

// delegateShells hands out the shells of a delegate. Extra shells serve all batches of a play, and last until
// the delegate is part of a job itself, or gives up its lock. The queue's mutex guards all fields.
type delegateShells struct {
	queue
	pools       []*shellPool
	closedTrips int // the round trips of the extra shells that are closed

	ownInUse  bool       // a step has the delegate's own shell
	ownUsedBy *shellPool // the last pool to use the delegate's own shell, whose login its extra shells may share
}

// shellPool is the shells of one account of a delegate.
type shellPool struct {
	sample *program.Step // the first step that has used the pool, which stands for its account
	idle   []*Host
	users  int // how many steps have a shell

	// These are reset whenever nobody uses the pool.
	newShell func() *Host // nil until the first user's shell has responded
	refused  bool         // an extra shell could not be opened, so no more are tried
	progress time.Time    // when a step last finished
}

// join adds an entry to the end of the queue. Busy says that the delegate needs its own shell meanwhile.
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

// take waits for the entry's turn, and returns the delegate or one of its extra shells.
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

// next assigns a shell to the entry. An extra shell may turn out not to work.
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

// isNext reports whether the entry is the first of its pool that lacks nothing but a shell.
func (l *delegateShells) isNext(entry *queueEntry) bool {
	blocked := func(entry *queueEntry) bool { return slices.ContainsFunc(l.before(entry), entry.conflicts) }
	goesFirst := func(other *queueEntry) bool { return other.pool == entry.pool && other.shell == nil && !blocked(other) }
	return !blocked(entry) && !slices.ContainsFunc(l.before(entry), goesFirst)
}

// choose returns a shell for the entry, or nil if it has to wait. All but the first user of a pool wait until
// that one's shell has responded, so a host that is down, locked or refuses the login is not tried by all at once.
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

// shellWithOwnLogin returns an extra shell that has a connection of its own.
func (entry *queueEntry) shellWithOwnLogin() *Host {
	f := entry.delegate.fleet
	s := f.cfg.Open(entry.account())
	if real, ok := s.(*session.Session); ok {
		real.KeepUploads()
	}
	return newExtraShell(f, entry.account(), s)
}

// shareLogin lets other steps open extra shells that share the login of the entry's shell, which has responded.
func (l *delegateShells) shareLogin(entry *queueEntry) {
	h := entry.shell
	s, ok := h.session.(*session.Session)
	if !ok {
		return
	}
	in := h.inventory
	newSession := s.ExtraShells()
	lock := h.Lock
	l.mu.Lock()
	defer l.mu.Unlock()
	p := entry.pool
	if p.newShell == nil {
		l.closeIdle(p, func(shell *Host) bool { return !sameAccount(shell.inventory, in) })
		p.progress = time.Now()
	}
	p.newShell = func() *Host {
		shell := newExtraShell(h.fleet, in, newSession())
		shell.Lock = lock
		shell.Lock.host = shell
		return shell
	}
	l.changed.Broadcast()
}

// discardShell takes back an extra shell that does not work. If it has never worked, no more are opened.
func (l *delegateShells) discardShell(entry *queueEntry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	entry.pool.refused = entry.pool.refused || entry.shell.delegations.steps == 0
	l.closedTrips += entry.shell.session.Status().Trips
	l.releaseShell(entry)
}

// leave takes the entry out of the queue, and its shell back.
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

// closeIdle closes the idle shells of a pool that match. The caller holds the mutex.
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

// close closes the extra shells of the pools that are not in use. In the others, an idle shell may hold
// the login that a busy one shares.
func (l *delegateShells) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.pools {
		l.closeIdle(p, func(*Host) bool { return p.users == 0 })
	}
}

// trips counts the round trips of the extra shells, except those that are in use.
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

// works reports whether an extra shell can be opened, and responds.
func (h *Host) works(ctx context.Context) bool {
	h.session.Recover()
	return h.session.Connect(ctx, 1) == nil && h.session.Do(ctx, session.Batch{}, func(session.Result) {}) == nil
}
