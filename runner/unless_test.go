package runner_test

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
)

func TestDeferredTaskQueriesOnlyIfUnlessDiffers(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	flag, queried := l.path("a", "flag"), errors.New("the hosts were queried")
	run := func() (trips int, err error) {
		sum, err := l.apply(t.Context(), runner.Options{Reporter: &record{}}, func(p *recipes.Play) error {
			hosts := p.Inventory.Hosts()
			for _, stage := range []string{"first", "second"} {
				p.StageReadOnly(stage, hosts[:1], recipes.RoleFunc(func(h *recipes.Host) error {
					h.Task(recipes.Deferred{
						Name: "compared", From: hosts, Source: "echo", Unless: made{Path: flag},
						Make: func([]recipes.Answer) (recipes.Resolved, error) { return recipes.Resolved{}, queried },
					}).Retry(2, time.Millisecond)
					return nil
				}))
			}
			return nil
		})
		return sum.Hosts["a"].Trips + sum.Hosts["b"].Trips, err
	}
	if _, err := run(); !errors.Is(err, queried) {
		t.Errorf("without the flag: %v", err)
	}
	if err := os.WriteFile(flag, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if trips, err := run(); err != nil || trips != 1 {
		t.Errorf("with the flag: %d round trips, %v", trips, err)
	}
}

// joint is an Unless that counts only if it is in sync on all hosts.
type joint struct{ made }

func (joint) Joint() {}

func TestJointUnlessIsIgnoredUnderALimit(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("a", "flag", "")
	queried := errors.New("the hosts were queried")
	for limit, want := range map[string]error{"": nil, "a": queried} {
		_, err := l.apply(t.Context(), runner.Options{Limit: limit, Reporter: &record{}}, func(p *recipes.Play) error {
			p.StageReadOnly("compare", l.host, recipes.RoleFunc(func(h *recipes.Host) error {
				h.Do(recipes.Deferred{
					Name: "compared", From: l.host, Source: "echo", Unless: joint{made{Path: l.path("a", "flag")}},
					Make: func([]recipes.Answer) (recipes.Resolved, error) { return recipes.Resolved{}, queried },
				})
				return nil
			}))
			return nil
		})
		if !errors.Is(err, want) {
			t.Errorf("with the limit %q: %v, want %v", limit, err, want)
		}
	}
}
