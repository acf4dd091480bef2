package runner_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestBlockedReporterDoesNotOutlastTheContext(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancelCause(t.Context())
	cause := errors.New("the deploy window is over")
	var calls atomic.Int64
	c := runner.New(clientHosts(t, "a", "b"), runner.Options{Reporter: report.Func(func(report.Event) {
		calls.Add(1)
		cancel(cause)
		<-t.Context().Done()
	})})
	_, err := c.Apply(ctx, recipe(func(p *recipes.Play) error { clientFiles(p, "x"); return nil }))
	for _, want := range []error{context.Canceled, cause} {
		if !errors.Is(err, want) {
			t.Fatalf("got %v, want it to wrap %v", err, want)
		}
	}
	if !strings.Contains(err.Error(), "events were dropped") {
		t.Errorf("the error does not mention the reporter: %v", err)
	}
	if n := calls.Load(); n != 1 {
		t.Errorf("the blocked reporter was called %d times", n)
	}
}

func TestExecReturnsTheCauseOfTheContext(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancelCause(t.Context())
	cause := errors.New("shutting down")
	c := runner.New(clientHosts(t, "a"), runner.Options{Reporter: report.Func(func(report.Event) { cancel(cause) })})
	if _, err := c.Exec(ctx, "a", "true"); !errors.Is(err, cause) {
		t.Errorf("got %v", err)
	}
}

// An errgroup cancels its context with the error of another run.
func TestCauseOfTheContextFailsNoHost(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(&runner.TaskError{Host: "a", Err: errors.New("in another cluster")})
	c := runner.New(clientHosts(t, "a"), runner.Options{})
	result, err := c.Apply(ctx, recipe(func(p *recipes.Play) error { clientFiles(p, "x"); return nil }))
	if code := runner.ExitCode(err); result.Failed() != nil || code != 1 {
		t.Errorf("failed hosts %v, exit code %d: %v", result.Failed(), code, err)
	}
}
