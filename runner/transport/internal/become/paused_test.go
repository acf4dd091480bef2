package become

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitingForAnotherHostDoesNotCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow, start := errors.New("slow"), time.Now()
		limited, stop := context.WithTimeoutCause(t.Context(), 10*time.Second, slow)
		defer stop()
		ctx, resume, cancel := paused(limited)
		defer cancel()
		time.Sleep(time.Minute)
		resume()
		<-ctx.Done()
		if took := time.Since(start); took != 70*time.Second || context.Cause(ctx) != slow {
			t.Errorf("it ended after %s, because of %v", took, context.Cause(ctx))
		}

		limited, stop = context.WithTimeout(t.Context(), 10*time.Second)
		ctx, _, cancel = paused(limited)
		defer cancel()
		stop()
		<-ctx.Done() // a cancellation is not put off
	})
}
