package inventory

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

// Three runs need one value. Cancelling one that waits, or the one that reads, does not
// fail the third.
func TestRunsAreCancelledSeparately(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int32
		inv, err := Sources{Secret: func(string) (string, error) {
			time.Sleep(time.Second)
			if reads.Add(1) == 1 { // its run is cancelled meanwhile
				return "", context.Canceled
			}
			return "value", nil
		}}.Parse("hosts", []byte("all: {hosts: {a: {v: {secret: key}}}}"))
		if err != nil {
			t.Fatal(err)
		}
		errs := make(chan error)
		start := func() context.CancelFunc {
			ctx, cancel := context.WithCancel(t.Context())
			go func() { errs <- inv.For(Run{Context: ctx}).Hosts()[0].Decode("v", new(string)) }()
			synctest.Wait()
			return cancel
		}
		reader, waiter, _ := start(), start(), start()
		for _, cancel := range []context.CancelFunc{waiter, reader} {
			cancel()
			if <-errs == nil {
				t.Error("a cancelled run got the value")
			}
		}
		if err := <-errs; err != nil {
			t.Error(err)
		}
	})
}

// The watch is what keeps an unsigned plan from running programs.
func TestRunKeepsTheWatch(t *testing.T) {
	refused := errors.New("refused")
	from := Sources{Context: input.WithWatch(t.Context(), input.Watch{Program: func([]string) error { return refused }})}
	inv, err := from.Parse("hosts", []byte("all: {hosts: {a: {v: {command: [echo, a]}}}}"))
	if err == nil {
		err = inv.For(Run{Context: t.Context()}).Parameters("v", new(string))
	}
	if !errors.Is(err, refused) {
		t.Errorf("got %v", err)
	}
}
