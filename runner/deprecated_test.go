package runner_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport/faketransport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// vault is a program's own source of secrets, which does not list what it has handed out.
type vault struct{}

func (vault) Secret(name string, _ int) (sh.Secret, error) {
	return sh.NewSecret(name + "-of-the-vault"), nil
}

func TestRunnerMethodsWorkAndMask(t *testing.T) {
	l, rec := newLab(t, "a"), &record{}
	inv := withToken(t, l)
	build := func(known recipes.Facts) (*recipes.Play, error) {
		return recipes.BuildKnowing(known, inv, vault{}, recipe(l.leaky))
	}
	play, err := build(nil)
	if err != nil {
		t.Fatal(err)
	}
	r := runner.Runner{Dialer: local.Dialer{}, Reporter: rec, Check: true}
	if sum, err := r.Run(t.Context(), play.Stages); err != nil || sum.Hosts["a"].Planned != 1 {
		t.Errorf("Run: %+v, %v", sum, err)
	}
	mustMaskLeaky(t, rec)

	rec.events, r.Check = nil, false
	if sum, err := r.Apply(t.Context(), build); err != nil || sum.Hosts["a"].Changed != 1 {
		t.Errorf("Apply: %+v, %v", sum, err)
	}
	mustMaskLeaky(t, rec)

	var out string
	if err := r.Exec(t.Context(), inv.Hosts(), "echo correct-horse", func(res runner.ExecResult) { out = res.Stdout }); err != nil || out != "(secret)\n" {
		t.Errorf("Exec: %q, %v", out, err)
	}

	a := inv.Hosts()[0]
	needs := []recipes.Need{{Host: a, Name: "good", Probe: "echo 1"}, {Host: a, Name: "bad", Probe: "echo correct-horse >&2; exit 3"}}
	if known, err := r.Gather(t.Context(), needs); known["a"]["good"] != "1\n" || err == nil || strings.Contains(err.Error(), "correct-horse") {
		t.Errorf("Gather: %v, %v", known, err)
	}
	if _, err := r.GatherEach(t.Context(), needs[:1], func(host string, known recipes.Facts) { out = known[host]["good"] }); err != nil || out != "1\n" {
		t.Errorf("GatherEach: %q, %v", out, err)
	}
}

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
			return recipes.Build(inv, nil, recipe(func(p *recipes.Play) error { clientFiles(p, "x"); return nil }))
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

func TestRunnerRunRefusesAPlayThatNeedsFacts(t *testing.T) {
	l := newLab(t, "a")
	inv, err := inventory.New(l.host...)
	if err != nil {
		t.Fatal(err)
	}
	play, err := recipes.BuildKnowing(nil, inv, nil, recipe(func(p *recipes.Play) error {
		p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.Fact("os", "uname")
			h.Do(cell{Path: l.path("a", "x"), Want: "1"})
			return nil
		}))
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	r := runner.Runner{Dialer: local.Dialer{}}
	_, err = r.Run(t.Context(), play.Stages)
	if _, left := os.Stat(l.path("a", "x")); err == nil || !strings.Contains(err.Error(), "os of a") || left == nil {
		t.Error(err, left)
	}
}

// Without the list of secrets, no run starts, and one that has started shows nothing.
func TestRunnerSecretsThatPanic(t *testing.T) {
	l := newLab(t, "a")
	s := l.stage("s", func(h *recipes.Host) {
		h.Do(cell{Path: l.path("a", "x"), Want: "1"}, cell{Path: l.path("a", "y"), Want: "hunter22"})
	})
	breaks := func() []sh.Secret { panic("no secrets") }
	r := runner.Runner{Dialer: local.Dialer{}, Secrets: breaks}
	var broke *runner.PanicError
	if sum, err := r.Run(t.Context(), []*recipes.Stage{s}); !errors.As(err, &broke) || len(sum.Hosts) != 0 {
		t.Errorf("%v, %+v", err, sum)
	}
	if _, err := r.Gather(t.Context(), nil); !errors.As(err, &broke) {
		t.Error(err)
	}
	if err := r.Exec(t.Context(), l.host, "true", func(runner.ExecResult) { t.Error("it ran") }); !errors.As(err, &broke) {
		t.Error(err)
	}

	var shown strings.Builder
	r.Secrets = func() []sh.Secret {
		if l.read("a", "x") == "1\n" {
			panic("no secrets")
		}
		return nil
	}
	r.Reporter = report.Func(func(e report.Event) {
		for _, s := range e.Steps {
			shown.WriteString(s.Want)
		}
	})
	sum, err := r.Run(t.Context(), []*recipes.Stage{s})
	if !errors.As(err, &broke) || sum.Hosts["a"].Changed != 2 || strings.Contains(shown.String(), "hunter22") {
		t.Errorf("%v, %+v, %s", err, sum, shown.String())
	}
}
