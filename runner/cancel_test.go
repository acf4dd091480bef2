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

func TestCheckThatEndsEarlyIsNotInSync(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(cancel func()) error{
		"canceled":     func(cancel func()) error { cancel(); return nil },
		"failed build": func(func()) error { return errors.New("no such release") },
	} {
		l := newLab(t, "a")
		l.write("a", "x", "1\n")
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		result, err := l.client(runner.Options{}).Check(ctx, recipe(func(p *recipes.Play) error {
			var first recipes.Step
			p.Stage("first", l.host, asRole(func(h *recipes.Host) { first = h.Task(l.word("a", "x", "1")) }))
			_, known := p.Result(first)
			if !known {
				return nil
			}
			p.Stage("second", l.host, asRole(func(h *recipes.Host) { h.Do(l.word("a", "y", "1")) }))
			return end(cancel)
		}))
		if err == nil || result.Hosts["a"].OK != 1 || result.Drift() != report.DriftUnknown {
			t.Errorf("%s: the check finds %s, with %+v and error %v", name, result.Drift(), result.Hosts["a"], err)
		}
	}
}
