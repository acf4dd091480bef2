package runner_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport/faketransport"
)

func TestCanceledRunnerWaitsForItsReporter(t *testing.T) {
	t.Parallel()
	inv := clientHosts(t, "a")
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Hour) // lets an abandoned call return
		ctx, cancel := context.WithCancel(t.Context())
		var last report.Kind
		r := runner.Runner{Dialer: &faketransport.Dialer{}, Reporter: report.Func(func(e report.Event) {
			cancel()
			time.Sleep(time.Minute)
			last = e.Kind
		})}
		_, err := r.Apply(ctx, func(recipes.Facts) (*recipes.Play, error) {
			return recipes.Build(inv, nil, clientRecipe(func(p *recipes.Play) error { clientFiles(p, "x"); return nil }))
		})
		if last != report.Done {
			t.Errorf("no summary: %v", err)
		}
	})
}

func TestRunnerExecReturnsTheContextsErrorUnwrapped(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("interrupt signal received"))
	r := runner.Runner{Dialer: &faketransport.Dialer{}}
	if err := r.Exec(ctx, clientHosts(t, "a").Hosts(), "true", func(runner.ExecResult) {}); err != context.Canceled {
		t.Errorf("got %v", err)
	}
}
