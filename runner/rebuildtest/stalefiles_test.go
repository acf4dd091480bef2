package rebuildtest_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (a *artifact) write(name, text string) {
	a.t.Helper()
	_ = os.Mkdir(a.dir+"/dist", 0o755) // it may exist
	if err := os.WriteFile(a.dir+"/"+name, []byte(text), 0o644); err != nil {
		a.t.Fatal(err)
	}
}

func (a *artifact) read(name string) string {
	return string(recipes.Must(os.ReadFile(a.dir + "/" + name)))
}

func (a *artifact) expectStale(_ runner.Result, err error) {
	a.t.Helper()
	if err == nil || !strings.Contains(err.Error(), "is out of date") {
		a.t.Fatalf("error: %v", err)
	}
}

func TestLocalFileThatIsReadOutsideBuild(t *testing.T) {
	for _, kind := range []string{"small", "large"} {
		t.Run(kind, func(t *testing.T) {
			var work []tasks.Task
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				return a.onWeb(p, func(h *recipes.Host) { h.Do(work...) })
			})
			text := "one"
			if kind == "large" {
				text += strings.Repeat(" ", 1<<20)
			}
			a.write("dist/app", text)
			ship := a.upload(nil)
			apply := func(all ...tasks.Task) (runner.Result, error) {
				work = all
				return a.client.Apply(t.Context(), a)
			}
			a.expectShipped(apply(a.run("touch dist/app"), ship))
			a.expectStale(apply(a.compile(""), ship))
			a.expectStale(apply(ship))
			a.expectStale(a.client.Check(t.Context(), a))
			a.write("dist/app", text)
			a.expectShipped(apply(ship, a.compile("")))
			a.expectShipped(apply(a.run("rm -r dist"), ship))
		})
	}
}

func TestLocalTreeThatIsReadOutsideBuild(t *testing.T) {
	for _, c := range []struct {
		script sh.Script
		sent   int // of the two entries
		stale  bool
	}{
		{"echo two >dist/app", 1, true},
		{"chmod +x dist/app", 2, true},
		{"touch dist/new", 2, true},
		{"mkfifo dist/new", 2, true},
		{"rm dist/notes", 2, true},
		{"touch dist/new; rm dist/notes", 1, false},
		{"touch dist/app", 2, false},
		{"rm -r dist", 2, false},
	} {
		for _, ownStage := range []bool{true, false} {
			t.Run(fmt.Sprint(c.script, ", in its own stage: ", ownStage), func(t *testing.T) {
				var entries []file.Entry
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					work := []tasks.Task{a.run(c.script), file.Tree{Path: a.dir + "/out", Entries: entries[:c.sent]}}
					if ownStage {
						a.locally(p, "build", work[0])
						work = work[1:]
					}
					return a.onWeb(p, func(h *recipes.Host) { h.Do(work...) })
				})
				a.write("dist/app", "one")
				a.write("dist/notes", "")
				entries = recipes.Must(file.Entries(os.DirFS(a.dir + "/dist")))
				expect := a.expectShipped
				if c.stale {
					expect = a.expectStale
				}
				expect(a.client.Apply(t.Context(), a))
			})
		}
	}
}

func TestLocalTreeThatChangesBeforeTheRun(t *testing.T) {
	var entries []file.Entry
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) { h.Do(a.run("true"), file.Tree{Path: a.dir + "/out", Entries: entries}) })
	})
	a.write("dist/app", "one")
	entries = recipes.Must(file.Entries(os.DirFS(a.dir + "/dist")))
	a.write("dist/app", "two")
	result, err := a.client.Apply(t.Context(), a)
	a.expectShipped(result, err)
	if !strings.Contains(fmt.Sprint(result.Warnings), "dist/app has changed") {
		t.Errorf("warnings: %q", result.Warnings)
	}
}

func TestLocalTreeThatWasEmptyBeforeTheRun(t *testing.T) {
	entries := recipes.Must(file.Entries(os.DirFS(t.TempDir())))
	for _, builds := range []bool{false, true} {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			if builds {
				a.locally(p, "build", a.compile(""))
			}
			return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Tree{Path: a.dir + "/out", Entries: entries}) })
		})
		result, err := a.client.Apply(t.Context(), a)
		if err != nil || strings.Contains(fmt.Sprint(result.Warnings), "has no entries") != builds {
			t.Errorf("with a build: %v; warnings: %q; error: %v", builds, result.Warnings, err)
		}
	}
}

func TestLocalFileThatIsReusedOrHasACopy(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			for _, f := range [][3]string{{"temporary", "one", "app"}, {"copy", "one", "app"}, {"temporary", "two", "other"}} {
				a.write(f[0], f[1])
				h.Do(file.Upload{Path: a.dir + "/out/" + f[2], Source: recipes.Must(file.Local(a.dir + "/" + f[0]))})
			}
		})
	})
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestLocalFileThatChoosesTheTasks(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		if _, err := os.Stat(a.dir + "/built"); err == nil {
			return a.ship(p)
		}
		a.locally(p, "build", a.compile("touch built"))
		return a.onWeb(p, func(h *recipes.Host) { h.Do(a.upload(h)) })
	})
	a.write("dist/app", "old")
	a.expectStale(a.client.Apply(t.Context(), a))
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestWorkThatAFirstChoiceLeavesOutIsNamed(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		_, missing := os.Stat(a.dir + "/key")
		return a.onWeb(p, func(h *recipes.Host) {
			h.Task(a.run("touch key"))
			if missing != nil {
				h.Do(file.Content{Path: a.dir + "/out/app", Body: a.version})
			} else {
				h.Do(file.Content{Path: a.dir + "/out/update"})
			}
		})
	})
	result, err := a.client.Apply(t.Context(), a)
	a.expectShipped(result, err)
	if !strings.Contains(fmt.Sprint(result.Warnings), "out/update on web is left for the next run") {
		t.Errorf("warnings: %q", result.Warnings)
	}
}

func TestLocalFilesThatALoopDoesNotFindAtFirst(t *testing.T) {
	built := func(a *artifact) []string { return recipes.Must(filepath.Glob(a.dir + "/dist/*")) }
	uploadAll := func(a *artifact, h *recipes.Host) {
		for range built(a) {
			h.Do(a.upload(h))
		}
	}
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) { uploadAll(a, h) })
	})
	a.expectShipped(a.client.Apply(t.Context(), a))

	a = newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(p.On("control", recipes.RoleFunc(func(h *recipes.Host) error { h.Do(a.compile("")); return nil })))
		for range built(a) {
			p.AddError(a.ship(p))
		}
		return nil
	})
	a.expectShipped(a.client.Apply(t.Context(), a))

	for _, builder := range []string{"control", "web"} {
		a = newArtifact(t, func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) {
				on, _ := p.Inventory.Host(builder)
				h.Task(a.compile("")).On(on)
				uploadAll(a, h)
			})
		})
		a.expectStale(a.client.Apply(t.Context(), a))
	}
}

func TestLocalFilesThatAddAStageBesideAfter(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error { h.Debug("ready"); return nil })
		}))
		a.locally(p, "build", a.compile(""))
		for range recipes.Must(filepath.Glob(a.dir + "/dist/*")) {
			p.AddError(a.ship(p))
		}
		return nil
	})
	a.expectShipped(a.client.Apply(t.Context(), a))
}

// It must not run in parallel, since the reads of other tests would count.
func TestLocalFilesThatAddAStageWithOnlyAfter(t *testing.T) {
	for name, ctx := range map[string]context.Context{"with source": t.Context(), "without source": withoutSource(t)} {
		for _, early := range []bool{false, true} {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				made := recipes.Must(filepath.Glob(a.dir + "/dist/*"))
				a.locally(p, "build", a.compile(""))
				if !early {
					made = recipes.Must(filepath.Glob(a.dir + "/dist/*"))
				}
				for range made {
					p.AddError(a.onWeb(p, func(h *recipes.Host) {
						h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error { h.Do(a.content()); return nil })
					}))
				}
				return nil
			})
			_, err := a.client.Apply(ctx, a)
			if err != nil || a.lacks("out/app") != early {
				t.Errorf("%s, early: %t; the host lacks the file: %t; error: %v", name, early, a.lacks("out/app"), err)
			}
		}
	}
}

func TestStageWithOnlyAfterFailsIfTheOrderIsUnknown(t *testing.T) {
	t.Parallel()
	var building sync.Mutex // so no build can be paused
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		building.Lock()
		defer building.Unlock()
		a.locally(p, "build", a.compile(""))
		for range recipes.Must(filepath.Glob(a.dir + "/dist/*")) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error { h.Do(a.content()); return nil })
			}))
		}
		return nil
	})
	_ = a.expectError("may be missing from the run")
}

// versionReport collects results in a map that each build replaces, and then ships the files that it has made.
type versionReport struct {
	*artifact
	versions map[string]string
}

func (r *versionReport) Build(p *recipes.Play) error {
	r.versions = map[string]string{}
	p.AddError(r.onWeb(p, func(h *recipes.Host) {
		h.After(h.Task(command.Read{Name: "version", Script: "printf 1.2"}), func(h *recipes.Host, got recipes.Result) error {
			r.versions[h.Name] = got.Stdout
			return nil
		})
	}))
	r.locally(p, "build", r.compile(""))
	for range recipes.Must(filepath.Glob(r.dir + "/dist/*")) {
		p.AddError(p.On("web", adding(r.content())))
	}
	return nil
}

func TestLocalFilesThatAddAStageAfterCollectedResults(t *testing.T) {
	t.Parallel()
	r := &versionReport{artifact: newArtifact(t, nil)}
	r.expectShipped(r.client.Apply(t.Context(), r))
	if r.versions["web"] != "1.2" {
		t.Errorf("collected %v", r.versions)
	}
}

// It must not run in parallel, since the reads of other tests would count.
func TestLastLocalStageKeepsResultsThatCannotBeRestored(t *testing.T) {
	versions := map[string]string{}
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		clear(versions)
		return a.onWeb(p, func(h *recipes.Host) {
			collectWithoutSource(h, h.Task(command.Read{Name: "version", Script: "printf 1.2"}), versions)
			h.Task(a.compile("")).On(recipes.ControlNode(p.Inventory))
		})
	})
	result, err := a.client.Apply(t.Context(), a)
	if err != nil || versions["web"] != "1.2" || len(result.Warnings) > 0 {
		t.Errorf("collected %v; warnings: %q; error: %v", versions, result.Warnings, err)
	}
}

// It must not run in parallel, since the reads of other tests would count.
func TestLocalFileThatAddsAStageAfterThatOfManagedHosts(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.Stage("install", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { h.Do(a.run("touch installed")); return nil }))
		if _, err := os.Stat(a.dir + "/installed"); err == nil {
			a.locally(p, "upgrade", a.run("false"))
		}
		return nil
	})
	result, err := a.client.Apply(t.Context(), a)
	if err != nil || !strings.Contains(fmt.Sprint(result.Warnings), "left for the next run") {
		t.Errorf("warnings: %q; error: %v", result.Warnings, err)
	}
}

func TestLocalFileThatTheLastStageLeavesForTheNextRun(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "install", a.run("echo one >out/app"))
		if _, err := os.Stat(a.dir + "/installed"); err == nil {
			a.locally(p, "upgrade", a.run("false"))
		}
		a.locally(p, "remember", a.run("touch installed"))
		return nil
	})
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestLocalFileThatCountsReleases(t *testing.T) {
	builds := false
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		n := recipes.Must(strconv.Atoi(a.read("count"))) + 1
		a.locally(p, "count", file.Content{Path: a.dir + "/count", Body: fmt.Sprint(n)})
		if builds {
			a.locally(p, "build", a.compile(""))
		}
		return a.onWeb(p, func(h *recipes.Host) {
			h.Do(file.Content{Path: a.dir + "/out/app", Body: fmt.Sprint(a.read("dist/app"), " v3.", n)})
		})
	})
	a.write("count", "1")
	a.write("dist/app", "old")
	a.version = "old v3.2"
	a.expectShipped(a.client.Apply(t.Context(), a))
	builds = true
	a.expectStale(a.client.Apply(t.Context(), a))
}

func TestLocalFileThatIsMadeOverSSH(t *testing.T) {
	ship := func(a *artifact, h *recipes.Host) {
		h.Do(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")})
	}
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(p.On("builder", recipes.RoleFunc(func(h *recipes.Host) error { h.Do(a.compile("")); return nil })))
		return a.onWeb(p, func(h *recipes.Host) { ship(a, h) })
	})
	const ssh = " ansible_connection=ssh ansible_host=127.0.0.1 ansible_become=false"
	a.client = runner.New(clientHosts(t, "builder"+ssh, "web"+ssh), runner.Options{Dialers: transport.ByKind{inventory.SSH: local.Dialer{}}})
	a.write("dist/app", "old")
	a.expectShipped(a.client.Apply(t.Context(), a))

	a.version = "two"
	a.stages = func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) { h.Do(a.compile("")); ship(a, h) })
	}
	a.expectStale(a.client.Apply(t.Context(), a))

	a.version = "three"
	a.stages = func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			h.Do(a.compile(""))
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error { ship(a, h); return nil })
		})
	}
	a.expectStale(a.client.Apply(t.Context(), a))
}

func TestLocalFileThatIsOldOnPurpose(t *testing.T) {
	var source file.Source
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Upload{Path: a.dir + "/out/app", Source: source}) })
	})
	a.write("dist/app", "one")
	source = recipes.Must(file.Local(a.dir + "/dist/app"))
	a.write("dist/app", "three")
	_, err := a.client.Apply(t.Context(), a)
	if err == nil || !strings.Contains(err.Error(), "file.Source{Text: source.Text}") {
		t.Errorf("error: %v", err)
	}
	source = file.Source{Text: source.Text}
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestLocalFileThatIsLeftForTheNextRunFailsTheRun(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(p.On("all", adding(a.compile(""))))
		if a.lacks("dist/app") {
			return nil
		}
		return a.ship(p)
	})
	_ = a.expectError("left for the next run")
	a.expectShipped(a.client.Apply(t.Context(), a))
}
