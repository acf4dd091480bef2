package rebuildtest_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// afterEach calls After for each file. The functions add work only for the real result.
func (a *artifact) afterEach(h *recipes.Host, files []string) {
	step := askYes(h)
	for _, name := range files {
		h.After(step, func(h *recipes.Host, r recipes.Result) error {
			if r.Stdout == "yes" {
				h.Do(file.Content{Path: a.dir + "/out/" + filepath.Base(name), Body: "sent"})
			}
			return nil
		})
	}
}

func (a *artifact) listed(dir string) []string {
	return recipes.Must(filepath.Glob(a.dir + "/" + dir + "/*"))
}

func (a *artifact) expectSentNames(want string) {
	a.t.Helper()
	got := strings.ReplaceAll(strings.Join(a.listed("out"), " "), a.dir+"/out/", "")
	if got != want {
		a.t.Errorf("the host has %q, want %q", got, want)
	}
}

func TestLoopOfAfterGetsTheFilesOfAnEarlierStage(t *testing.T) {
	t.Parallel()
	for script, want := range map[sh.Script]string{"touch dist/c": "a b c", "rm dist/b": "a", "true": "a b"} {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			a.locally(p, "build", a.run(script))
			return a.onWeb(p, func(h *recipes.Host) { a.afterEach(h, a.listed("dist")) })
		})
		a.write("dist/a", "")
		a.write("dist/b", "")
		result, err := a.client.Apply(t.Context(), a)
		if err != nil || len(result.Warnings) > 0 {
			t.Errorf("%s: the warnings are %q; error: %v", script, result.Warnings, err)
		}
		a.expectSentNames(want)
	}
}

func TestLoopOfAfterOverAListingBeforeItsStageWarns(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		files := a.listed("dist")
		a.locally(p, "build", a.run("touch dist/b"))
		return a.onWeb(p, func(h *recipes.Host) { a.afterEach(h, files) })
	})
	a.write("dist/a", "")
	result, err := a.client.Apply(t.Context(), a)
	if err != nil || !strings.Contains(strings.Join(result.Warnings, ""), "chosen its calls of After") {
		t.Errorf("the warnings are %q; error: %v", result.Warnings, err)
	}
	a.expectSentNames("a")
}

func TestLoopOfAfterThatLosesAllItsFilesWarns(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.run("rm -f dist/a"))
		return a.onWeb(p, func(h *recipes.Host) { a.afterEach(h, a.listed("dist")) })
	})
	a.write("dist/a", "")
	result, err := a.client.Apply(t.Context(), a)
	if err != nil || !strings.Contains(strings.Join(result.Warnings, ""), "chosen its calls of After") {
		t.Errorf("the warnings are %q; error: %v", result.Warnings, err)
	}
	a.expectSentNames("a")
}

func TestLoopOfAfterThatMissesAFileOfItsOwnStageFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			h.Task(a.run("mkdir -p dist; touch dist/a")).On(recipes.ControlNode(p.Inventory))
			a.afterEach(h, a.listed("dist"))
		})
	})
	a.expectStale(a.client.Apply(t.Context(), a))
	if _, err := a.client.Apply(t.Context(), a); err != nil {
		t.Error(err)
	}
	a.expectSentNames("a")
}

func readThroughHelper(h *recipes.Host, a *artifact) string {
	h.Debug("reading")
	return a.read("dist/app")
}

func TestNestedAfterWithAFileFromAHelperFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(askYes(h), func(h *recipes.Host, _ recipes.Result) error {
				text := readThroughHelper(h, a)
				h.After(h.Task(a.compile("")).On(recipes.ControlNode(p.Inventory)), func(h *recipes.Host, _ recipes.Result) error {
					path := filepath.Join(a.dir, "out/app")
					h.Do(file.Content{Path: path, Body: text})
					return nil
				})
				return nil
			})
		})
	})
	a.write("dist/app", "old")
	a.expectStale(a.client.Apply(t.Context(), a))
	a.expectShipped(a.client.Apply(t.Context(), a))
}
