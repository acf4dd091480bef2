package converge

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// Delegated steps that may overlap run in waves, while no other work is done. In a wave, the visitors
// of a delegate use its shell one at a time. If that keeps them waiting, they get lanes: further
// shells in the same account, each with a [Host] of its own, so that visitors share no state.

// lanePatience is how long a delegate's visitors wait for one of them to finish before they open
// lanes. It is about what a new shell costs, so quick commands need none.
const lanePatience = 40 * time.Millisecond

// wave returns the members whose delegated steps run next. The first of the waiting ones is among them.
func (f *Fleet) wave(waiting []*member) (due []*member) {
	owners, desks := map[*Host]bool{}, map[*Host]*desk{}
	var claimed []effect.Claim // also by those that have to wait, which keeps edits in the order of the hosts
	for _, k := range waiting {
		s := k.paused.step
		if !s.Ordering().Overlaps {
			continue
		}
		to := f.Host(*s.On)
		at, conflict := desks[to], effect.Conflict(s.Ordering().Claims, claimed)
		claimed = append(claimed, s.Ordering().Claims...)
		if conflict || owners[to] || desks[k.host] != nil || at != nil && !at.serves(s) {
			continue
		}
		if at == nil {
			at = &desk{delegate: to, first: s}
			desks[to] = at
		}
		owners[k.host], k.ticket, due = true, at.enqueue(), append(due, k)
	}
	for _, at := range desks {
		at.open()
	}
	return due
}

// desk hands out the shells of a delegate during one wave.
type desk struct {
	delegate *Host
	first    *program.Step
	visitors int
	last     *ticket

	free    chan *Host    // the delegate or a lane
	offered chan struct{} // closed once lanes can be opened
	newLane func() *Host
	idle    []*Host // lanes of earlier waves; only for the visitor at the head of the queue

	mu       sync.Mutex
	progress time.Time // when a visitor last finished
	refused  bool      // a lane could not be opened, so no more are tried
}

// ticket is a visitor's place in the queue of a desk.
type ticket struct {
	desk   *desk
	before *ticket // nil for the first
	served chan struct{}
}

// serves reports whether a step needs the same kind of shell as the others.
func (at *desk) serves(s *program.Step) bool {
	return sameAccount(*s.On, *at.first.On) && hasOwnShell(s) == hasOwnShell(at.first)
}

func (at *desk) enqueue() *ticket {
	at.visitors++
	at.last = &ticket{desk: at, before: at.last, served: make(chan struct{})}
	return at.last
}

func (at *desk) open() {
	at.free, at.offered = make(chan *Host, at.visitors), make(chan struct{})
	at.free <- at.delegate
}

// offer is called by the visitor that has the delegate itself. Lanes wait for this, so a host that
// is down, locked or refuses the login is not tried by all visitors at once.
func (at *desk) offer(ctx context.Context) error {
	d := at.delegate
	s, ok := d.session.(*session.Session)
	if !ok || at.visitors == 1 || at.newLane != nil {
		return nil
	}
	if !d.Lock.held() {
		if _, err := d.run(ctx); err != nil {
			return err
		}
	}
	d.lanes.closeIf(func(lane *Host) bool { return lane.Failed() || !sameAccount(lane.inventory, d.inventory) })
	in, newSession := d.inventory, s.Lanes()
	at.idle, at.progress = slices.Clone(d.lanes.open), time.Now()
	at.newLane = func() *Host {
		lane := hostWith(d.fleet, in, newSession())
		lane.isLane, lane.seen.primed = true, true
		d.lanes.add(lane)
		return lane
	}
	close(at.offered)
	return nil
}

// take returns the delegate or one of its lanes, which the caller must give back.
func (t *ticket) take(ctx context.Context) *Host {
	at := t.desk
	if t.before != nil {
		<-t.before.served
	}
	h, untried := at.next()
	close(t.served)
	if !untried || h.works(ctx) {
		return h
	}
	if h.session.Close(); h.visits > 0 { // it has worked before, but its connection is gone
		if h = at.newLane(); h.works(ctx) {
			return h
		}
		h.session.Close()
	}
	at.mu.Lock()
	at.refused = true
	at.mu.Unlock()
	return <-at.free
}

// next waits for a shell that is free, or else returns a lane that has yet to be tried.
func (at *desk) next() (h *Host, untried bool) {
	select {
	case h = <-at.free:
		return h, false
	case <-at.offered:
	}
	for {
		at.mu.Lock()
		wait, refused := time.Until(at.progress.Add(lanePatience)), at.refused
		at.mu.Unlock()
		switch {
		case refused || len(at.free) > 0:
			return <-at.free, false
		case len(at.idle) > 0:
			h, at.idle = at.idle[0], at.idle[1:]
			return h, true
		case wait <= 0:
			return at.newLane(), true
		}
		select {
		case h = <-at.free:
			return h, false
		case <-time.After(wait):
		}
	}
}

func (at *desk) giveBack(h *Host) {
	if h.isLane && h.Failed() {
		return
	}
	at.mu.Lock()
	at.progress = time.Now()
	at.mu.Unlock()
	at.free <- h
}

// works reports whether a lane has a shell that responds, and shares the lock.
func (h *Host) works(ctx context.Context) bool {
	h.session.Recover()
	return h.session.Connect(ctx, 1) == nil && h.session.Do(ctx, session.Batch{Overlaps: true}, func(session.Result) {}) == nil
}

// lanes are the further shells of a delegate. They serve all batches of a play, and last until the
// delegate is part of a job itself, or gives up its lock.
type lanes struct {
	mu    sync.Mutex
	open  []*Host
	spent int // round trips of those that are closed
}

func (l *lanes) add(lane *Host) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open = append(l.open, lane)
}

func (l *lanes) closeIf(match func(*Host) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open = slices.DeleteFunc(l.open, func(lane *Host) bool {
		if !match(lane) && lane.session.Status().Open {
			return false
		}
		lane.session.Close()
		l.spent += lane.session.Status().Trips
		return true
	})
}

func (l *lanes) close() { l.closeIf(func(*Host) bool { return true }) }

func (l *lanes) trips() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.spent
	for _, lane := range l.open {
		n += lane.session.Status().Trips
	}
	return n
}
