package rebuildtest_test

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The recipes in this file read through an interface, so their source does not show whether that is a local file.

func waysToHideARead() map[string]func(*artifact, *recipes.Play, fs.ReadFileFS) error {
	const reorder = "touch done; printf 'echo b a >out/app' >script"
	var once, buffered sync.Once
	return map[string]func(*artifact, *recipes.Play, fs.ReadFileFS) error{
		"After with side effects": func(a *artifact, p *recipes.Play, store fs.ReadFileFS) error {
			a.locally(p, "build", a.run(reorder))
			text := recipes.Must(store.ReadFile("script"))
			return a.onWeb(p, func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					once.Do(func() { h.Do(command.Run{Name: "use", Script: sh.Script(text), Directory: a.dir}) })
					return nil
				})
			})
		},
		"through a buffer": func(a *artifact, p *recipes.Play, store fs.ReadFileFS) error {
			a.locally(p, "build", a.run(reorder))
			var text strings.Builder
			text.Write(recipes.Must(cmp.Or(store, nil).ReadFile("script")))
			return a.onWeb(p, func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					buffered.Do(func() { h.Do(command.Run{Name: "use", Script: sh.Script(text.String()), Directory: a.dir}) })
					return nil
				})
			})
		},
		"reordered in a chosen step": func(a *artifact, p *recipes.Play, store fs.ReadFileFS) error {
			if !a.lacks("done") {
				return nil
			}
			a.locally(p, "build", a.run(reorder))
			text := recipes.Must(store.ReadFile("script"))
			return a.onWeb(p, func(h *recipes.Host) {
				h.Do(command.Run{Name: "use", Script: sh.Script(text), Directory: a.dir})
			})
		},
		"dropped by a second test": func(a *artifact, p *recipes.Play, store fs.ReadFileFS) error {
			a.locally(p, "build", a.run(reorder))
			if !a.lacks("done") {
				return nil
			}
			text := recipes.Must(store.ReadFile("script"))
			return a.onWeb(p, func(h *recipes.Host) {
				h.Do(command.Run{Name: "use", Script: sh.Script(text), Directory: a.dir})
			})
		},
		"removed afterwards": func(a *artifact, p *recipes.Play, store fs.ReadFileFS) error {
			text := recipes.Must(store.ReadFile("script"))
			return a.onWeb(p, func(h *recipes.Host) {
				h.Do(command.Run{Name: "build", Script: reorder, Directory: a.dir})
				h.Do(command.Run{Name: "use", Script: sh.Script(text), Directory: a.dir})
				h.Do(command.Run{Name: "clean", Script: "rm script", Directory: a.dir})
			})
		},
	}
}

func TestHiddenReadOfAChangedFileFails(t *testing.T) {
	for name, stages := range waysToHideARead() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.hideInputs()
				return stages(a, p, os.DirFS(a.dir).(fs.ReadFileFS))
			})
			a.write("script", "echo a b >out/app")
			_, err := a.client.Apply(t.Context(), a)
			if !strings.Contains(fmt.Sprint(err), "local file") {
				t.Errorf("the host has %q; error: %v", a.read("out/app"), err)
			}
		})
	}
}

// It must not run in parallel, since the reads of other tests would count.
func TestHiddenReadFromMemorySucceeds(t *testing.T) {
	store := fstest.MapFS{"script": {Data: []byte("echo one >out/app")}}
	for name, stages := range waysToHideARead() {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error { return stages(a, p, store) })
			a.expectShipped(a.client.Apply(t.Context(), a))
		})
	}
}

// It must not run in parallel either. The first builds overlap with an unrelated read, as in a busy program.
func TestHiddenReadFromMemorySucceedsBesideOtherReads(t *testing.T) {
	store := fstest.MapFS{"script": {Data: []byte("echo one >out/app")}}
	for name, stages := range waysToHideARead() {
		t.Run(name, func(t *testing.T) {
			builds := 0
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				builds++
				if builds <= 2 {
					a.read("unrelated")
				}
				return stages(a, p, store)
			})
			a.write("unrelated", "text")
			a.expectShipped(a.client.Apply(t.Context(), a))
		})
	}
}

func TestHiddenReadInAPureFunctionSucceeds(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		text := a.read("dist/app")
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Do(a.run(sh.Script(text)))
				return nil
			})
		})
	})
	for _, a.version = range []string{"one", "one", "two"} {
		a.expectShipped(a.client.Apply(t.Context(), a))
	}
}

// It must not run in parallel, since the reads of other tests would count.
func TestHiddenReadOfAnEmptyFileBeforeACleanupFails(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		store := os.DirFS(a.dir).(fs.ReadFileFS)
		text := recipes.Must(store.ReadFile("notes"))
		return a.onWeb(p, func(h *recipes.Host) {
			h.Do(command.Run{Name: "build", Script: "printf new >notes", Directory: a.dir})
			h.Do(command.Run{Name: "use", Script: sh.Cmd("echo", string(text)) + " >out/app", Directory: a.dir})
			h.Do(command.Run{Name: "clean", Script: "rm notes", Directory: a.dir})
		})
	})
	a.write("notes", "")
	_ = a.expectError("local file")
}
