package event

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/event/mask"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// patience is how long calls may take in all once the run is canceled.
const patience = time.Second

var (
	errBlocked = errors.New("still blocked after the run was canceled; the remaining events were dropped")
	errSlow    = errors.New("too slow after the run was canceled; the remaining events were dropped, except the summary")
)

// Callback calls code of the program that started the run, one call at a time. After
// a call has panicked or was abandoned, it makes no more, and the run goes on.
type Callback struct {
	// Canceled is closed when the run is canceled. From then on, a call that blocks
	// is abandoned, and calls are dropped if they are slow. If it is nil, every call is
	// made and waited for.
	Canceled <-chan struct{}

	mu      sync.Mutex
	err     error
	spent   time.Duration // in calls since the run was canceled
	dropped bool
}

// need says which calls a canceled run still makes.
type need int

const (
	optional  need = iota // none
	ordinary              // until its patience is used up
	essential             // all
)

// Call calls f.
func (c *Callback) Call(f func()) { c.call(ordinary, f) }

func (c *Callback) call(n need, f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer fault.Recover(&c.err)
	switch {
	case c.err != nil:
	case c.Canceled == nil:
		f()
	case n == optional && c.canceled():
	case n == ordinary && c.spent >= patience:
		c.dropped = true
	default:
		c.err = c.await(f)
	}
}

func (c *Callback) canceled() bool {
	select {
	case <-c.Canceled:
		return true
	default:
		return false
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
	began := time.Now()
	defer func() { c.spent += time.Since(began) }()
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
	err := c.err
	if err == nil && c.dropped {
		err = errSlow
	}
	if err == nil {
		return nil
	}
	return fmt.Errorf("the reporter of this run: %w", m.Error(err))
}
