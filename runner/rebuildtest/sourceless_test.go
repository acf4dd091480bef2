package rebuildtest_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A program may be deployed without its source, which then cannot show that a script has a local file. Most
// of these tests must not run in parallel, since the reads of other tests would count.

// withoutSource returns a context in which hrun looks for the source of this package in an empty directory.
func withoutSource(t *testing.T) context.Context {
	_, source, _, _ := runtime.Caller(0)
	elsewhere := program.CompiledRole{Package: path.Dir(source), Dir: t.TempDir()}
	return program.WithBuild(t.Context(), func(b *program.Build) { b.Roles = []program.CompiledRole{elsewhere} })
}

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

func TestSourcelessScriptWithoutAFileSucceeds(t *testing.T) {
	for name, stages := range sourcelessScripts() {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error { return stages(a, p, a.text) })
			a.expectShipped(a.client.Apply(t.Context(), a))
		})
	}
}

func TestSourcelessResultsThatBuildPublishesAtItsEnd(t *testing.T) {
	list := os.ReadDir
	var published map[string]string
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		_, _ = list(a.dir) // only a listing after the last stage can add another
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

func TestStagesForNewFilesAfterAFunctionWithoutSource(t *testing.T) {
	glob := filepath.Glob // the other tests have source, which must show no listing
	finds := map[string]func(*artifact) bool{
		"listing": func(a *artifact) bool { return len(recipes.Must(glob(a.dir+"/dist/*"))) > 0 },
		"test":    func(a *artifact) bool { return !a.lacks("dist/app") },
	}
	for name, found := range finds {
		for _, managed := range []bool{false, true} {
			for _, usesResult := range []bool{false, true} {
				t.Run(fmt.Sprint(name, " ", managed, " ", usesResult), func(t *testing.T) {
					a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
						var version recipes.Step
						p.AddError(a.onWeb(p, func(h *recipes.Host) {
							version = h.Task(command.Read{Name: "version", Script: "printf 1.2"})
							h.After(version, func(*recipes.Host, recipes.Result) error { return nil })
						}))
						if usesResult && !hasResult(p, version) {
							return nil
						}
						sourcelessLoop{a, managed}.addBuild(p)
						if !found(a) {
							return nil
						}
						return p.On("web", adding(a.content()))
					})
					if managed && name == "test" { // as with source
						_, err := a.client.Apply(withoutSource(t), a)
						if !strings.Contains(fmt.Sprint(err), "left for the next run") {
							t.Errorf("error: %v", err)
						}
					}
					a.expectShipped(a.client.Apply(withoutSource(t), a))
				})
			}
		}
	}
}

func hasResult(p *recipes.Play, s recipes.Step) bool {
	_, known := p.Result(s)
	return known
}

func TestSourcelessLoopAddsStagesAfterTheLast(t *testing.T) {
	for _, managed := range []bool{false, true} {
		a := newArtifact(t, nil)
		a.expectShipped(a.client.Apply(t.Context(), sourcelessLoop{a, managed}))
	}
}

func TestSourcelessCollectorIsNotCalledAgain(t *testing.T) {
	var kept []string
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			afterWithoutSource(h, h.Task(a.run("printf 1.2")), func(_ *recipes.Host, r recipes.Result) { kept = append(kept, r.Stdout) })
		}))
		a.locally(p, "build", a.compile(""))
		return a.ship(p)
	})
	a.write("dist/app", "old")
	result, err := a.client.Apply(t.Context(), a)
	a.expectShipped(result, err)
	if len(kept) != 1 || !strings.Contains(fmt.Sprint(result.Warnings), "do not reset it in Build") {
		t.Errorf("collected %q; warnings: %q", kept, result.Warnings)
	}
}

func TestSourcelessAfterThatChangesItsOwnFile(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			afterWithoutSource(h, recipes.Step{}, func(h *recipes.Host, _ recipes.Result) {
				h.Do(a.compile(""))
				h.Do(a.content())
				h.Do(file.Content{Path: a.dir + "/out/token", Body: rand.Text()})
			})
		})
	})
	a.write("dist/app", "old")
	a.expectStale(a.client.Apply(t.Context(), a))
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestSourcelessScriptWithAnEmptyOldFileFails(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return sourcelessScripts()["removed afterwards"](a, p, func() string { return "touch out/app; " + a.read("script") })
	})
	a.write("script", "")
	_ = a.expectError("may be out of date")
}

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

func afterWithoutSource(h *recipes.Host, step recipes.Step, then func(*recipes.Host, recipes.Result)) {
	h.After(step, func(h *recipes.Host, r recipes.Result) error {
		then(h, r)
		return nil
	})
}

// sourcelessLoop builds on a managed host or on the control node, and adds a stage for each file.
type sourcelessLoop struct {
	*artifact
	managed bool
}

func (r sourcelessLoop) addBuild(p *recipes.Play) {
	builder := recipes.ControlNode(p.Inventory)
	if r.managed {
		builder, _ = p.Inventory.Host("web")
	}
	p.Stage("build", []inventory.Host{builder}, asRole(func(h *recipes.Host) { h.Do(r.compile("")) }))
}

func (r sourcelessLoop) Build(p *recipes.Play) error {
	glob := filepath.Glob // the tests above have source, which must show no listing
	r.addBuild(p)
	for range recipes.Must(glob(r.dir + "/dist/*")) {
		p.AddError(p.On("web", asRole(func(h *recipes.Host) { h.Do(r.content()) })))
	}
	return nil
}
