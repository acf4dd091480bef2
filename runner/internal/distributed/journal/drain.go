package journal

import (
	"context"
	"time"
)

// cutOffTimeout is how long a worker whose grace period is over waits for its last page.
const cutOffTimeout = 5 * time.Second

// underWay is the changes that this worker has announced, and whose results it has not recorded.
type underWay struct {
	byHost map[string]map[Key]bool

	// drained is nil until the worker is told to stop, and closed once no change is under way.
	drained chan struct{}
}

// settle drops the changes that the progress has a result for.
func (u *underWay) settle(p Progress) {
	open := u.byHost[p.Host]
	for _, v := range p.Verdicts {
		delete(open, v.Key)
	}
	if p.Call != nil && p.Call.Method == CallDo {
		delete(open, p.Call.Key)
	}
	if len(open) == 0 {
		u.rest(p.Host)
	}
}

// rest notes that no script is changing the host.
func (u *underWay) rest(host string) {
	if u.byHost[host] == nil {
		return
	}
	delete(u.byHost, host)
	if u.drained != nil && len(u.byHost) == 0 {
		close(u.drained)
	}
}

// Announce stores a host's progress with the changes that it is about to start, and reports whether
// it may. Open are the changes of earlier workers that still have no result.
//
// A worker that is stopping starts none, unless the host is in the middle of something, such as a
// retry: a successor could not tell what has become of the earlier try.
func (l *Log) Announce(ctx context.Context, p Progress, open, starting []Intent) bool {
	l.mu.Lock()
	u := &l.underWay
	u.settle(p)
	allowed := u.drained == nil || u.byHost[p.Host] != nil
	if allowed && len(starting) > 0 {
		p.Intents, u.byHost[p.Host] = append(open, starting...), map[Key]bool{}
		for _, in := range starting {
			u.byHost[p.Host][in.Key] = true
		}
	}
	l.release(p.Host)
	l.open.progress = append(l.open.progress, p)
	l.mu.Unlock()
	return allowed && l.Commit(ctx) == nil
}

// drain prepares a planned stop; see [durable.Worker].
func (l *Log) drain(grace context.Context) {
	drained := make(chan struct{})
	l.mu.Lock()
	l.underWay.drained = drained
	if len(l.underWay.byHost) == 0 {
		close(drained)
	}
	l.mu.Unlock()
	select {
	case <-drained:
	case <-l.ctx.Done():
	case <-grace.Done():
	}
	if grace.Err() == nil && l.Commit(grace) == nil {
		return
	}
	l.mu.Lock()
	l.open.cutsOff = len(l.underWay.byHost) > 0
	l.mu.Unlock()
	last, cancel := context.WithTimeout(context.Background(), cutOffTimeout)
	defer cancel()
	_ = l.Commit(last) // without it, the successor takes the stop for a crash
}
