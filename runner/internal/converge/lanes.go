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

// lanePatience is how long steps wait for one of them to finish before they open lanes. It is about
// what a new shell costs, so quick commands need none.
const lanePatience = 40 * time.Millisecond

// lanes hands out the shells of a delegate. Lanes serve all batches of a play, and last until the
// delegate is part of a job itself, or gives up its lock. The queue's mutex guards the pools, too.
type lanes struct {
	queue
	pools []*pool
	spent int // round trips of the lanes that are closed

	lent   bool  // a step has the delegate's own shell
	lentTo *pool // most recently; its lanes may share the delegate's login
}

// pool is the shells of one account.
type pool struct {
	sample *program.Step // the first that has used it
	idle   []*Host
	users  int

	// These are reset whenever nobody uses the pool.
	newLane  func() *Host // nil until the first user's shell has responded
	refused  bool         // a lane could not be opened, so no more are tried
	progress time.Time    // when a step last finished
}

// join adds a ticket to the end of the queue.
func (l *lanes) join(t *ticket, busy bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := slices.IndexFunc(l.pools, func(p *pool) bool {
		return sameAccount(*p.sample.On, t.account()) && hasOwnShell(p.sample) == hasOwnShell(t.step)
	})
	if i < 0 {
		i = len(l.pools)
		l.pools = append(l.pools, &pool{sample: t.step})
	}
	t.pool, t.busy = l.pools[i], busy
	l.tickets = append(l.tickets, t)
}

// take waits for the ticket's turn, and returns the delegate or one of its lanes.
func (l *lanes) take(ctx context.Context, t *ticket) *Host {
	for {
		h := l.next(t)
		if t.leads() || h.works(ctx) {
			return h
		}
		h.session.Close()
		l.giveUp(t)
	}
}

// next assigns a shell to the ticket. A lane may not work.
func (l *lanes) next(t *ticket) *Host {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		if l.isNext(t) {
			t.shell = l.choose(t)
		}
		if t.shell != nil {
			break
		}
		l.wait()
	}
	t.first = t.pool.users == 0
	t.pool.users++
	l.changed.Broadcast()
	return t.shell
}

// isNext reports whether the ticket is the first of its pool that lacks nothing but a shell.
func (l *lanes) isNext(t *ticket) bool {
	blocked := func(t *ticket) bool { return slices.ContainsFunc(l.before(t), t.conflicts) }
	goesFirst := func(other *ticket) bool { return other.pool == t.pool && other.shell == nil && !blocked(other) }
	return !blocked(t) && !slices.ContainsFunc(l.before(t), goesFirst)
}

// choose returns nil if the ticket has to wait. All but the first user of a pool wait until that one's
// shell has responded, so a host that is down, locked or refuses the login is not tried by all at once.
func (l *lanes) choose(t *ticket) *Host {
	p := t.pool
	if p.users == 0 {
		l.closeIdle(p, func(lane *Host) bool { return lane.Failed() || !lane.session.Status().Open })
	}
	if !t.busy && !l.lent && (l.lentTo == nil || l.lentTo == p || l.lentTo.users == 0) {
		l.lent, l.lentTo = true, p
		return t.delegate
	}
	if p.users > 0 && p.newLane == nil {
		return nil
	}
	if i := slices.IndexFunc(p.idle, func(lane *Host) bool { return !lane.Failed() }); i >= 0 {
		lane := p.idle[i]
		p.idle = slices.Delete(p.idle, i, i+1)
		return lane
	}
	if p.users == 0 {
		return t.separateLane()
	}
	if p.refused {
		return nil
	}
	if left := time.Until(p.progress.Add(lanePatience)); left > 0 {
		time.AfterFunc(left, l.wake)
		return nil
	}
	return p.newLane()
}

func (l *lanes) wake() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changed.Broadcast()
}

// separateLane returns a lane with a login of its own.
func (t *ticket) separateLane() *Host {
	f := t.delegate.fleet
	s := f.cfg.Open(t.account())
	if real, ok := s.(*session.Session); ok {
		real.KeepUploads()
	}
	return newLane(f, t.account(), s)
}

// offer lets other steps open lanes that share the login of the ticket's shell, which has responded.
func (l *lanes) offer(t *ticket) {
	h := t.shell
	s, ok := h.session.(*session.Session)
	if !ok {
		return
	}
	in, newSession := h.inventory, s.Lanes()
	scope, whole := h.Lock.scope, h.Lock.whole
	l.mu.Lock()
	defer l.mu.Unlock()
	p := t.pool
	if p.newLane == nil {
		l.closeIdle(p, func(lane *Host) bool { return !sameAccount(lane.inventory, in) })
		p.progress = time.Now()
	}
	p.newLane = func() *Host {
		lane := newLane(h.fleet, in, newSession())
		lane.Lock.scope, lane.Lock.whole = scope, whole
		return lane
	}
	l.changed.Broadcast()
}

// giveUp takes back a lane that does not work. If it has worked before, only its connection is gone.
func (l *lanes) giveUp(t *ticket) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t.pool.refused = t.pool.refused || t.shell.visits == 0
	l.spent += t.shell.session.Status().Trips
	l.vacate(t)
}

// leave takes the ticket out of the queue, and its shell back.
func (l *lanes) leave(t *ticket) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.remove(t)
	switch {
	case t.shell == nil:
		return
	case t.shell.isLane:
		t.pool.idle = append(t.pool.idle, t.shell)
		t.delegate.seen.noteVisit()
	default:
		l.lent = false
	}
	t.pool.progress = time.Now()
	l.vacate(t)
}

func (l *lanes) vacate(t *ticket) {
	p := t.pool
	t.shell = nil
	p.users--
	if p.users == 0 {
		p.newLane, p.refused = nil, false
	}
	l.changed.Broadcast()
}

// closeIdle needs the mutex.
func (l *lanes) closeIdle(p *pool, match func(*Host) bool) {
	p.idle = slices.DeleteFunc(p.idle, func(lane *Host) bool {
		if !match(lane) {
			return false
		}
		lane.session.Close()
		l.spent += lane.session.Status().Trips
		return true
	})
}

// close closes the lanes of the pools that are not in use. In the others, lanes may share a login.
func (l *lanes) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.pools {
		l.closeIdle(p, func(*Host) bool { return p.users == 0 })
	}
}

// trips leaves out the lanes that are in use.
func (l *lanes) trips() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.spent
	for _, p := range l.pools {
		for _, lane := range p.idle {
			n += lane.session.Status().Trips
		}
	}
	return n
}

func newLane(f *Fleet, in inventory.Host, s Session) *Host {
	lane := hostWith(f, in, s)
	lane.isLane, lane.seen.primed = true, true
	return lane
}

// works reports whether a lane has a shell that responds, and shares the lock.
func (h *Host) works(ctx context.Context) bool {
	h.session.Recover()
	return h.session.Connect(ctx, 1) == nil && h.session.Do(ctx, session.Batch{}, func(session.Result) {}) == nil
}
