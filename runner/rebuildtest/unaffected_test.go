package rebuildtest_test

import (
	"crypto/rand"
	"errors"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// pack makes dist/NAME, and outlasts the current second.
func (a *artifact) pack(p *recipes.Play, stage, name string) {
	a.locally(p, stage, a.run("sleep 1; mkdir -p dist; echo packed >dist/"+sh.Word(name)))
}

func (a *artifact) copyPacked(p *recipes.Play, name string) error {
	return a.onWeb(p, func(h *recipes.Host) { h.Do(a.run("cp dist/" + sh.Word(name) + " out/app")) })
}

// It must not run in parallel, since the reads of other tests would count.
func TestOneValueInSeveralStagesWithoutAChangedFile(t *testing.T) {
	for name, stages := range map[string]func(*artifact, *recipes.Play) error{
		"a time": func(a *artifact, p *recipes.Play) error {
			release := time.Now().Format("20060102-150405")
			a.pack(p, "build", release)
			return a.copyPacked(p, release)
		},
		"a random value": func(a *artifact, p *recipes.Play) error {
			id := rand.Text()
			a.pack(p, "build", id)
			return a.copyPacked(p, id)
		},
		"in the name of the stage": func(a *artifact, p *recipes.Play) error {
			release := time.Now().Format("20060102-150405")
			a.pack(p, "build "+release, release)
			return a.copyPacked(p, release)
		},
		"beside an unchanged upload": func(a *artifact, p *recipes.Play) error {
			id := rand.Text()
			a.pack(p, "build", id)
			upload := file.Upload{Path: a.dir + "/out/" + id, Source: recipes.Must(file.Local(a.dir + "/static"))}
			return errors.Join(a.onWeb(p, func(h *recipes.Host) { h.Do(upload) }), a.copyPacked(p, id))
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, stages)
			a.write("static", "x")
			a.expectNoWarning()
			a.expectFile("out/app", "packed\n")
		})
	}
}

// The new content looks like a time, so only the source or the upload shows that it is from a file.
func TestOneValueInSeveralStagesWithAChangedFileStops(t *testing.T) {
	list := os.ReadDir // the source must show no listing to the other tests
	for name, send := range map[string]func(*artifact, *recipes.Host, string){
		"content": func(a *artifact, h *recipes.Host, id string) {
			h.Do(file.Content{Path: a.dir + "/out/" + id, Body: a.read("dist/app")})
		},
		"upload": func(a *artifact, h *recipes.Host, id string) {
			h.Do(file.Upload{Path: a.dir + "/out/" + id, Source: recipes.Must(file.Local(a.dir + "/dist/app"))})
		},
		"time of the file": func(a *artifact, h *recipes.Host, id string) {
			info := recipes.Must(os.Stat(a.dir + "/dist/app"))
			h.Do(file.Content{Path: a.dir + "/out/" + id, Body: strconv.FormatInt(info.ModTime().Unix(), 10)})
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				id := rand.Text()
				a.locally(p, "build", a.run("sleep 1; date +%T >dist/app; echo "+sh.Word(id)))
				return a.onWeb(p, func(h *recipes.Host) { send(a, h, id) })
			})
			a.write("dist/app", time.Now().Format("15:04:05\n"))
			_ = a.expectError("has run with other values")
			if sent, _ := list(a.dir + "/out"); len(sent) > 0 {
				t.Errorf("the host has got %v", sent)
			}
		})
	}
}

// It must not run in parallel, since the reads of other tests would count.
func TestPreconditionThatAStageEnds(t *testing.T) {
	release := func(a *artifact, p *recipes.Play) error {
		if !a.lacks("tag") {
			return errors.New("already released")
		}
		a.locally(p, "build", a.compile("touch tag"))
		return nil
	}
	t.Run("before a script", func(t *testing.T) {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error { return errors.Join(release(a, p), a.copyPacked(p, "app")) })
		_, err := a.client.Apply(t.Context(), a)
		if err != nil {
			t.Fatal(err)
		}
		a.expectFile("out/app", a.text()+"\n")
	})
	t.Run("before a step with the new file", func(t *testing.T) {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			return errors.Join(release(a, p), a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}) }))
		})
		a.write("dist/app", "old")
		_ = a.expectError("already released")
	})
}

func TestTestAfterAStageIsNoPrecondition(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile("touch broken"))
		if !a.lacks("broken") {
			return errors.New("the build is broken")
		}
		return a.copyPacked(p, "app")
	})
	_ = a.expectError("the build is broken")
}

func TestTokenThatIsDrawnOnceAndSaved(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		token := rand.Text()
		if !a.lacks("token") {
			token = a.read("token")
		}
		a.locally(p, "save", file.Content{Path: a.dir + "/token", Body: token, Mode: 0o600})
		return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/token", Body: token}) })
	})
	a.expectNoWarning()
	a.expectFile("out/token", a.read("token"))
}

// It must not run in parallel, since the reads of other tests would count.
func TestChoiceThatNoFileExplainsGetsNoWarning(t *testing.T) {
	var hasRun atomic.Bool // stands for a random choice that differs in the next build
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) {
			if hasRun.Load() {
				h.Do(a.run("echo second >out/app"))
			} else {
				h.Do(a.run("echo first >out/app"))
			}
		})
	})
	a.client = runner.New(clientHosts(t, "control", "web"), runner.Options{Reporter: report.Func(func(e report.Event) {
		hasRun.CompareAndSwap(false, e.Result == report.Changed)
	})})
	a.expectNoWarning()
	a.expectFile("out/app", "first\n")
}
