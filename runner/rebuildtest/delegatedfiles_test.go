package rebuildtest_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// withDelegatedBuild reads dist/app, replaces it with a delegated task, and then goes on with the old text.
func withDelegatedBuild(t *testing.T, then func(a *artifact, h *recipes.Host, text string)) *artifact {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		text := a.read("dist/app")
		return a.onWeb(p, func(h *recipes.Host) {
			h.Task(a.compile("")).On(recipes.ControlNode(p.Inventory))
			then(a, h, text)
		})
	})
	a.write("dist/app", "old")
	return a
}

func writeInAlways(name string) func(*artifact, *recipes.Host, string) {
	return func(a *artifact, h *recipes.Host, text string) {
		h.Try(func(h *recipes.Host) error {
			h.Do(a.run("true"))
			return nil
		}).Always(func(h *recipes.Host) error {
			h.After(askYes(h), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(file.Content{Path: a.dir + "/" + name, Body: text})
				return nil
			})
			return nil
		})
	}
}

func TestAfterInAlwaysFailsForAnOldFile(t *testing.T) {
	t.Parallel()
	a := withDelegatedBuild(t, writeInAlways("out/app"))
	a.expectStale(a.client.Apply(t.Context(), a))
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestAfterInAlwaysMayRestoreAFile(t *testing.T) {
	t.Parallel()
	a := withDelegatedBuild(t, writeInAlways("dist/app"))
	if _, err := a.client.Apply(t.Context(), a); err != nil {
		t.Error(err)
	}
	a.expectFile("dist/app", "old")
}

func TestAfterThatOnlyAcceptsAnOldFileFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		wanted := a.read("dist/app")
		return a.onWeb(p, func(h *recipes.Host) {
			h.Task(a.compile("")).On(recipes.ControlNode(p.Inventory))
			h.After(askYes(h), func(_ *recipes.Host, r recipes.Result) error {
				if r.Stdout != wanted {
					return errors.New("the host has another version")
				}
				return nil
			})
		})
	})
	a.write("dist/app", "yes")
	a.expectStale(a.client.Apply(t.Context(), a))
}
