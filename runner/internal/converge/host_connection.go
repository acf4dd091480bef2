package converge

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/transport"
)

const (
	redials   = 3 // attempts to reach a host that was lost
	maxLosses = 3 // lost connections in a row without a task result in between

	maxSilence = 30 * time.Second // see [Host.responsive]
)

// connection decides when to connect a host's session, and when to give up.
type connection struct {
	host   *Host
	policy recipes.Unreachable // of the current stage
	losses int                 // since the last task result

	mu      sync.Mutex // hosts that query this one use the fields below, too
	working int        // more than 1 if it works for another host while it waits itself
	early   *earlyFailure
}

// earlyFailure is why a host could not be locked before its first stage. That stage
// reports it without dialing again, unless some host has changed since.
type earlyFailure struct {
	err     error
	at      int64 // see [Fleet.changes]
	reached bool  // the host was up, but its shell did not work
}

func (e *earlyFailure) Error() string { return e.err.Error() }
func (e *earlyFailure) Unwrap() error { return e.err }

func (c *connection) failedEarly() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.early != nil
}

func (c *connection) connect(ctx context.Context, attempts int) error {
	c.mu.Lock()
	early := c.early
	c.early = nil
	c.mu.Unlock()
	if early != nil && early.at == c.host.fleet.changes.Load() {
		return early
	}
	return c.host.session.Connect(ctx, attempts)
}

// reach connects, and keeps trying for as long as the stage allows. It does not wait
// for what time cannot fix: sudo, an untrusted host key, or a missing local file.
func (c *connection) reach(ctx context.Context) error {
	h := c.host
	deadline := time.Now().Add(c.policy.Wait())
	pause := time.Second
	for attempt := 1; ; attempt++ {
		err := c.connect(ctx, redials)
		permanent := session.Stalled(err) || session.Refused(err) || fault.Is[*transport.UnknownHostError](err)
		if err == nil || ctx.Err() != nil || permanent {
			return err
		}
		left := time.Until(deadline)
		rejected := errors.Is(err, transport.ErrLoginRefused) || fault.Is[*transport.HostKeyError](err)
		if left <= 0 || errors.Is(err, fs.ErrNotExist) || rejected && !c.policy.RetriesLogin() {
			early, ok := err.(*earlyFailure)
			h.Outcome.unreached = !h.session.Status().Responded && !(ok && early.reached) && !h.reachedEarlier()
			return err
		}
		h.events.Progress("", h.Name, "connecting", fmt.Sprintf("attempt %d failed, trying for %s more: %v", attempt, left.Round(time.Second), fault.WithoutHost(err)))
		if h.fleet.cfg.Timing.Sleep(ctx, min(pause, left)) != nil {
			return err
		}
		pause = min(2*pause, 30*time.Second)
	}
}

// responsive reports whether the shell may get a change without a round trip before it. That trip would
// find a lost connection while nothing can have run. So it is only saved if the shell has answered
// recently, and the run has not since waited for something, such as a reboot.
func (h *Host) responsive() bool {
	answered := h.session.Status().Answered
	resumed := h.fleet.resumed.Load()
	return time.Since(answered) < maxSilence && (resumed == nil || answered.After(*resumed))
}

func (c *connection) addWork(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.working += n
}

// recoverIfIdle replaces a broken shell for a host that queries this one. A host that
// is working must notice the loss itself.
func (c *connection) recoverIfIdle() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.working == 0 {
		c.host.session.Recover()
	}
}
