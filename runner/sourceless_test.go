package runner_test

import (
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A program may be deployed without its source, which then cannot show that a script has a local file.

func sourcelessScripts() map[string]func(a *artifact, p *recipes.Play, read func() string) error {
	const reorder = "touch done; printf 'echo b a >out/app' >script"
	var once sync.Once
	return map[string]func(*artifact, *recipes.Play, func() string) error{
		"After with side effects": func(a *artifact, p *recipes.Play, read func() string) error {
			a.locally(p, "build", a.run(reorder))
			return a.onWeb(p, func(h *recipes.Host) { doOnceWithoutSource(h, &once, a.run(sh.Script(read()))) })
		},
		"reordered in a chosen step": func(a *artifact, p *recipes.Play, read func() string) error {
			if !a.lacks("done") {
				return nil
			}
			a.locally(p, "build", a.run(reorder))
			return a.onWeb(p, func(h *recipes.Host) { doWithoutSource(h, a.run(sh.Script(read()))) })
		},
		"removed afterwards": func(a *artifact, p *recipes.Play, read func() string) error {
			return a.onWeb(p, func(h *recipes.Host) {
				doWithoutSource(h, command.Run{Name: "build", Script: reorder, Directory: a.dir})
				doWithoutSource(h, command.Run{Name: "use", Script: sh.Script(read()), Directory: a.dir})
				doWithoutSource(h, command.Run{Name: "clean", Script: "rm script", Directory: a.dir})
			})
		},
	}
}

func TestSourcelessScriptWithAChangedFileFails(t *testing.T) {
	for name, stages := range sourcelessScripts() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				return stages(a, p, func() string { return a.read("script") })
			})
			a.write("script", "echo a b >out/app")
			_ = a.expectError("local file")
		})
	}
}

// It must not run in parallel, since the reads of other tests would count.
func TestSourcelessScriptWithoutAFileSucceeds(t *testing.T) {
	for name, stages := range sourcelessScripts() {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error { return stages(a, p, a.text) })
			a.expectShipped(a.client.Apply(t.Context(), a))
		})
	}
}

func TestSourcelessResultsThatBuildPublishesAtItsEnd(t *testing.T) {
	t.Parallel()
	var published map[string]string
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		versions := map[string]string{}
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			collectWithoutSource(h, h.Task(command.Read{Name: "version", Script: "printf 1.2"}), versions)
			h.Task(a.compile("")).On(recipes.ControlNode(p.Inventory))
		}))
		published = versions
		return nil
	})
	_, err := a.client.Apply(t.Context(), a)
	if err != nil || published["web"] != "1.2" {
		t.Errorf("collected %v; error: %v", published, err)
	}
}

// It must not run in parallel either.
func TestSourcelessCleanupAfterAnUploadSucceeds(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		p.AddError(a.ship(p))
		a.onControlNode(p, "clean", func(h *recipes.Host) {
			doWithoutSource(h, command.Run{Name: "tag", Script: "awk 'BEGIN {}' >tag", Directory: a.dir})
			doWithoutSource(h, command.Run{Name: "clean", Script: "echo dist/app | xargs rm", Directory: a.dir})
		})
		return nil
	})
	a.expectShipped(a.client.Apply(t.Context(), a))
}

//line missing.go:400
func doWithoutSource(h *recipes.Host, task tasks.Task) { h.Do(task) }

func doOnceWithoutSource(h *recipes.Host, once *sync.Once, task tasks.Task) {
	h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
		once.Do(func() { h.Do(task) })
		return nil
	})
}
