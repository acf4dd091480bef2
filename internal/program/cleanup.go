package program

import (
	"context"
	"sync"
)

// Cleanups collects what flows want done when a run ends. The zero value is empty, and it is
// safe for concurrent use.
type Cleanups struct {
	mu  sync.Mutex
	all []func()
}

// Run calls the functions that were added, and forgets them. It reports whether there were any.
func (c *Cleanups) Run() bool {
	c.mu.Lock()
	all := c.all
	c.all = nil
	c.mu.Unlock()
	for _, f := range all {
		f()
	}
	return len(all) > 0
}

// AtEnd has f called when the run ends whose play was built with the context, or else when
// the context is done.
func AtEnd(ctx context.Context, f func()) {
	c := BuildOf(ctx).Cleanups
	if c == nil {
		context.AfterFunc(ctx, f)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all = append(c.all, f)
}
