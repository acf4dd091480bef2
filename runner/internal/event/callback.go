package event

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/mask"
)

// patience is how long a call may take once the run is canceled.
const patience = time.Second

var errBlocked = errors.New("still blocked after the run was canceled; the remaining events were dropped")

// Callback calls code of the program that started the run, one call at a time. After
// a call has panicked or was abandoned, it makes no more, and the run goes on.
type Callback struct {
	// Canceled is closed when the run is canceled. From then on, a call that blocks
	// is abandoned. If it is nil, every call is waited for.
	Canceled <-chan struct{}

	mu  sync.Mutex
	err error
}

// Call calls f.
func (c *Callback) Call(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer fault.Recover(&c.err)
	switch {
	case c.err != nil:
	case c.Canceled == nil:
		f()
	default:
		c.err = c.await(f)
	}
}

func (c *Callback) await(f func()) error {
	done := make(chan error, 1)
	go func() {
		var err error
		defer func() { done <- err }()
		defer fault.Recover(&err)
		f()
	}()
	select {
	case err := <-done:
		return err
	case <-c.Canceled:
	}
	select {
	case err := <-done:
		return err
	case <-time.After(patience):
		return errBlocked
	}
}

// Err returns why calls were dropped, without secrets, or nil.
func (c *Callback) Err(m *mask.Mask) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		return nil
	}
	return fmt.Errorf("the reporter of this run: %w", m.Error(c.err))
}
