package rebuildtest_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestAfterPassesAnOldFileToANestedFunction(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				text, err := os.ReadFile(a.dir + "/dist/app")
				h.After(h.Task(a.compile("printf built")), func(h *recipes.Host, r recipes.Result) error {
					if r.Stdout == "built" {
						h.Do(file.Content{Path: a.dir + "/out/app", Body: string(text)})
					}
					return nil
				})
				return err
			})
		})
	})
	a.write("dist/app", "old")
	a.expectStale(a.client.Apply(t.Context(), a))
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestAfterSendsAFileAndRemovesIt(t *testing.T) {
	t.Parallel()
	deploy := func(buildsInside bool) *artifact {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) {
				if !buildsInside {
					h.Do(a.compile(""))
				}
				h.After(h.Task(a.run("true")), func(h *recipes.Host, _ recipes.Result) error {
					text := recipes.Must(os.ReadFile(a.dir + "/dist/app"))
					if buildsInside {
						h.Do(a.compile(""))
					}
					h.Do(file.Content{Path: a.dir + "/out/app", Body: string(text)})
					h.Task(a.run("rm dist/app"))
					return nil
				})
			})
		})
		a.write("dist/app", "old")
		return a
	}
	_ = deploy(true).expectError("make the change in a step before the function")
	a := deploy(false)
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestAfterWithALockSendsAFileThatItChanges(t *testing.T) {
	t.Parallel()
	role := func(r *auditedRelease, h *recipes.Host) {
		h.After(h.Task(r.run("true")), func(h *recipes.Host, _ recipes.Result) error {
			r.shipped = append(r.shipped, h.Name)
			text, err := os.ReadFile(r.dir + "/dist/app")
			h.Do(r.run("echo newer >dist/app"))
			h.Do(file.Content{Path: r.dir + "/out/app", Body: string(text)})
			return err
		})
	}
	for name, ctx := range map[string]context.Context{"with source": t.Context(), "without source": withoutSource(t)} {
		r := &auditedRelease{artifact: newArtifact(t, nil), role: role}
		r.write("dist/app", "old")
		_, err := r.client.Apply(ctx, r)
		if !strings.Contains(fmt.Sprint(err), "out/app on web may be out of date") {
			t.Errorf("%s: error: %v", name, err)
		}
	}
}

func TestNestedFunctionComparesTheOldFileWithTheNew(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				old, err := os.ReadFile(a.dir + "/dist/app")
				h.After(h.Task(a.compile("")), func(h *recipes.Host, _ recipes.Result) error {
					now, err := os.ReadFile(a.dir + "/dist/app")
					h.Do(file.Content{Path: a.dir + "/out/app", Body: fmt.Sprint("changed: ", string(now) != string(old))})
					return err
				})
				return err
			})
		})
	})
	a.write("dist/app", "old")
	_, err := a.client.Apply(t.Context(), a)
	if err != nil {
		t.Error(err)
	}
	a.expectFile("out/app", "changed: true")
}
