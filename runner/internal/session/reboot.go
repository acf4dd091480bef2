package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Reboot describes a reboot to wait for.
type Reboot struct {
	Within   time.Duration
	Optional bool // stop waiting as soon as the host responds, rebooted or not
	Progress func(line string)
}

// AwaitReboot reconnects until the host has a new boot ID. Any failure to connect,
// even a refused login, counts as part of the reboot. The error is a
// [*fault.RebootError] or the context's.
func (s *Session) AwaitReboot(run context.Context, r Reboot) (rebooted bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.past.stalled = nil // as a host may while it shuts down
	s.closeKept()
	began := time.Now()
	ctx, cancel := fault.Within(run, r.Within)
	defer cancel()
	state := &fault.RebootError{Outcome: fault.NeverDown, Within: r.Within}
	for {
		s.disconnect()
		boot, err := s.bootID(ctx)
		switch {
		case err == nil && (boot != s.past.boot || r.Optional):
			return boot != s.past.boot, nil
		case err == nil && state.Outcome != fault.NeverDown:
			state.Outcome, state.Err = fault.SameBoot, nil
		case err == nil:
		case fault.Is[*transport.HostKeyError](err):
			state.Outcome, state.Err = fault.OtherHost, err
			return false, state
		case ctx.Err() == nil:
			state.Outcome, state.Err = fault.NeverBack, err
		}
		r.Progress(fmt.Sprintf("rebooting for %s: %s", time.Since(began).Round(time.Second), rebootStatus(state)))
		_ = s.cfg.Timing.Sleep(ctx, RedialPause)
		if ctx.Err() != nil {
			return false, cmp.Or[error](run.Err(), state)
		}
	}
}

func rebootStatus(e *fault.RebootError) string {
	switch {
	case e.Outcome == fault.NeverDown:
		return "it is still up"
	case e.Err == nil:
		return e.Error()
	}
	return e.Err.Error()
}

// bootID reads the boot ID over a new connection, which it keeps.
func (s *Session) bootID(ctx context.Context) (string, error) {
	raw, err := s.dial(ctx)
	if err != nil {
		return "", err
	}
	ctx, cancel := fault.Within(ctx, startFactor*s.cfg.DialTimeout)
	defer cancel()
	boot, err := once(ctx, raw, wire.Options{State: s.host.Connection.State}, &wire.Batch{})
	if err == nil && boot == "" {
		err = errors.New("the host does not report its boot ID")
	}
	return boot, err
}
