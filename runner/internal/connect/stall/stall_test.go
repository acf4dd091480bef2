package stall_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/connect/stall"
)

func TestWatchEndsWhatStandsStill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, moved, stop := stall.Watch(t.Context(), 0, nil)
		defer stop()
		for range 5 {
			time.Sleep(stall.Limit - time.Second)
			moved()
		}
		<-ctx.Done()
		if took, want := time.Since(began), 5*(stall.Limit-time.Second)+stall.Limit; took != want {
			t.Errorf("ended after %v, want %v", took, want)
		}
		var stalled *stall.Error
		if err := context.Cause(ctx); !errors.As(err, &stalled) || stalled.Limit != stall.Limit {
			t.Errorf("the cause is %v", err)
		}
	})
}

// Data in transit is not mistaken for a hung host.
func TestWatchWaitsForASlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		const transfer = time.Hour
		ctx, _, stop := stall.Watch(t.Context(), 0, func() { time.Sleep(time.Until(began.Add(transfer))) })
		defer stop()
		<-ctx.Done()
		if took, want := time.Since(began), transfer+stall.Limit; took != want {
			t.Errorf("ended after %v, want %v", took, want)
		}
	})
}
