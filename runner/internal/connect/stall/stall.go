// Package stall gives up uploads that no longer move.
package stall

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"
)

// Limit is how long an upload may stand still. How long it takes in all has no
// limit: that is a matter of its size and of the link.
const Limit = time.Minute

// Error says that an upload stood still for too long.
type Error struct{ Limit time.Duration }

func (e *Error) Error() string {
	return fmt.Sprintf("the host accepted no data for %s, which is the limit", e.Limit)
}

// Hint says what to look for.
func (e *Error) Hint() string {
	return "check the host for high load, or a hung disk or network file system; then run again"
}

// Watch returns a context that ends with an [*Error] as its cause once moved
// has not been called for the limit; 0 means [Limit]. Call stop when the upload
// is over.
//
// What was sent may still be on its way then. If arrived is not nil, it returns
// once the host has all of it, and the host is given the limit once more.
func Watch(parent context.Context, limit time.Duration, arrived func()) (ctx context.Context, moved, stop func()) {
	if limit == 0 {
		limit = Limit
	}
	ctx, cancel := context.WithCancelCause(parent)
	began := time.Now()
	var last atomic.Int64 // since then, in nanoseconds
	moved = func() { last.Store(int64(time.Since(began))) }
	go func() {
		for asked := int64(-1); ; {
			at := last.Load()
			left := limit - time.Since(began.Add(time.Duration(at)))
			switch {
			case left > 0:
			case arrived == nil || asked == at:
				cancel(&Error{limit})
				return
			default:
				arrived()
				asked, left = at, limit
			}
			select {
			case <-time.After(left):
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, moved, func() { cancel(nil) }
}
