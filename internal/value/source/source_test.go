package source

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var errStopped = errors.New("interrupted by SIGTERM")

// running returns the result of a command whose context is canceled.
func running(ctx context.Context, script string) error {
	k := NewResolver(Options{Context: ctx})
	_, err := k.fromCommand([]string{"sh", "-c", script}, "/")
	return err
}

func TestACommandEndsWithTheRun(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	time.AfterFunc(50*time.Millisecond, func() { cancel(errStopped) })
	if err := running(ctx, "exec sleep 50"); !errors.Is(err, errStopped) || strings.Contains(err.Error(), "killed") {
		t.Errorf("got %v", err)
	}
}

// A terminal interrupts the command as well, and possibly first.
func TestAnInterruptedCommandIsAnInterruptedRun(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	time.AfterFunc(200*time.Millisecond, func() { cancel(errStopped) })
	if err := running(ctx, "kill -INT $$"); !errors.Is(err, errStopped) {
		t.Errorf("got %v", err)
	}
	if err := running(t.Context(), "kill -INT $$"); err == nil || !strings.Contains(err.Error(), "sh: signal: interrupt") {
		t.Errorf("interrupted alone: %v", err)
	}
}

func TestACommandWithoutEndIsCutOff(t *testing.T) {
	for _, script := range []string{"while :; do echo 0123456789abcdef; done", "yes >&2"} {
		if err := running(t.Context(), script); err == nil || !strings.Contains(err.Error(), "sh: its output exceeds the limit of 1 MiB") {
			t.Errorf("%s: %v", script, err)
		}
	}
}

// A slow value does not block readers of other values.
func TestSlowValueHoldsNobodyUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, asked := NewResolver(Options{}), 0
		answer := make(chan string)
		slow := func() (string, error) { asked++; return <-answer, nil }
		got := make(chan string, 2)
		for range 2 {
			go func() {
				value, _ := k.once("slow", false, slow)
				got <- value
			}()
		}
		synctest.Wait()
		if value, err := k.once("quick", false, func() (string, error) { return "quick", nil }); value != "quick" || err != nil {
			t.Error(value, err)
		}
		if known := k.Secrets.All(); len(known) != 1 {
			t.Errorf("%d secrets are known", len(known))
		}
		answer <- "slow"
		if one, two := <-got, <-got; one != "slow" || two != "slow" || asked != 1 {
			t.Errorf("%q, %q, asked %d times", one, two, asked)
		}
	})
}
