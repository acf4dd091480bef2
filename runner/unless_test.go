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
