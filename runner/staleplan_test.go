package runner_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// As with a shipped service, the edit renames the directory of all files.
func TestStalePlanNamesTheEditedFileOfARelease(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	client := l.client(runner.Options{Secrets: secrets.New(t.TempDir(), false)})
	release := func(name, script string) *runner.Job {
		dir := l.path("a", name)
		return recipes.Must(client.Prepare(t.Context(), everywhere(func(h *recipes.Host) {
			h.Do(file.Directory{Path: dir},
				file.Secret{Path: dir + "/secrets", Body: sh.NewSecret("jelly fish")},
				file.Content{Path: dir + "/unit", Body: "ExecStart=" + dir + "/files/run\n"},
				file.Tree{Path: dir + "/files", Entries: []file.Entry{{Name: "config", Mode: 0o644, Body: "same"}, {Name: "run", Mode: 0o755, Body: script}}})
		})))
	}
	saved, _, err := release("release-1", "sleep 9").Plan(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_, err = release("release-2", "sleep 8").ApplyPlan(t.Context(), saved)
	stale, ok := errors.AsType[*plan.StaleError](err)
	if !ok {
		t.Fatal(err)
	}
	causes, _, _ := strings.Cut(stale.Error(), "\n  a: ")
	l.expectText(causes, "the plan is out of date, and nothing was changed; plan again\n  tree "+l.path("a", "release-2/files")+": run content differs from the plan")
}

// A deferred task makes a plan pin all variables, which the saved one has not done.
func TestNewDeferredTaskDoesNotMakeVariablesNew(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	asks := false
	build := recipe(func(p *recipes.Play) error {
		return p.On("a", asRole(func(h *recipes.Host) {
			h.Do(command.Run{Name: "first", Script: "true"}, file.Content{Path: l.path("a", "file")})
			if asks {
				h.Do(recipes.Deferred{Name: "ask", From: l.host, Source: "true", Make: func([]recipes.Answer) (recipes.Resolved, error) {
					return recipes.Resolved{Task: command.Run{Name: "second", Script: "true"}}, nil
				}})
			}
		}))
	})
	client := runner.New(recipestest.Inventory(t, "a ansible_connection=local color=red hrun_state="+l.path("a", "state")), runner.Options{})
	saved, _, err := recipes.Must(client.Prepare(t.Context(), build)).Plan(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	asks = true
	_, err = recipes.Must(client.Prepare(t.Context(), build)).ApplyPlan(t.Context(), saved)
	stale, isStale := errors.AsType[*plan.StaleError](err)
	if !isStale || strings.Contains(stale.Error(), "color") {
		t.Errorf("got %v", err)
	}
}
