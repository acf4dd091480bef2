package rebuildtest_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// artifact is a recipe that makes dist/app on the control node, and ships it to out/app.
type artifact struct {
	t            *testing.T
	client       *runner.Client
	dir, version string
	stages       func(*artifact, *recipes.Play) error
}

func newArtifact(t *testing.T, stages func(*artifact, *recipes.Play) error) *artifact {
	a := &artifact{t, runner.New(clientHosts(t, "control", "web"), runner.Options{}), t.TempDir(), "one", stages}
	if err := os.Mkdir(a.dir+"/out", 0o755); err != nil {
		t.Fatal(err)
	}
	return a
}

func (a *artifact) Build(p *recipes.Play) error { return a.stages(a, p) }

// hideInputs tests for a file, so that hrun cannot observe all that a build depends on. Otherwise the result of a
// parallel test would depend on whether the trace is free. Package inputtest has the tests with an observation.
func (a *artifact) hideInputs() { a.lacks("anything") }

// text is also a script that ships itself.
func (a *artifact) text() string { return "echo " + a.version + " >out/app" }

func (a *artifact) run(script sh.Script) tasks.Task {
	return command.Run{Name: "script", Script: script, Directory: a.dir}
}

func (a *artifact) compile(then sh.Script) tasks.Task {
	return a.run("mkdir -p dist; " + sh.Cmd("echo", a.text()) + " >dist/app\n" + then)
}

func (a *artifact) upload(*recipes.Host) tasks.Task {
	return file.Upload{Path: a.dir + "/out/app", Source: recipes.Must(file.Local(a.dir + "/dist/app"))}
}

func (a *artifact) locally(p *recipes.Play, stage string, t tasks.Task) {
	p.Stage(stage, []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error { h.Do(t); return nil }))
}

func (a *artifact) onWeb(p *recipes.Play, role func(*recipes.Host)) error {
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error { role(h); return nil }))
}

func (a *artifact) ship(p *recipes.Play) error {
	return a.onWeb(p, func(h *recipes.Host) { h.Do(a.upload(h)) })
}

func (a *artifact) expectShipped(_ runner.Result, err error) {
	a.t.Helper()
	if got, _ := os.ReadFile(a.dir + "/out/app"); err != nil || !strings.Contains(string(got), a.version) {
		a.t.Fatalf("version %s: the host has %.30q; error: %v", a.version, got, err)
	}
}

func TestLocalFileOfAnEarlierStageIsShipped(t *testing.T) {
	content := func(a *artifact, body string) tasks.Task { return file.Content{Path: a.dir + "/out/app", Body: body} }
	for name, read := range map[string]func(*artifact, *recipes.Host) tasks.Task{
		"upload": (*artifact).upload,
		"tree": func(a *artifact, _ *recipes.Host) tasks.Task {
			return file.Tree{Path: a.dir + "/out", Entries: recipes.Must(file.Entries(os.DirFS(a.dir + "/dist")))}
		},
		"script": func(a *artifact, _ *recipes.Host) tasks.Task {
			return a.run(recipes.Must(command.Local(a.dir + "/dist/app")))
		},
		"template": func(a *artifact, _ *recipes.Host) tasks.Task {
			return content(a, recipes.Must(files.RenderFile(a.dir+"/dist/app", nil)))
		},
		"jinja": func(a *artifact, h *recipes.Host) tasks.Task {
			return content(a, vars.Render(h, os.DirFS(a.dir), "dist/app"))
		},
		"secret": func(a *artifact, _ *recipes.Host) tasks.Task {
			return file.Secret{Path: a.dir + "/out/app", Body: sh.NewSecret(string(recipes.Must(os.ReadFile(a.dir + "/dist/app"))))}
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.locally(p, "build", a.compile(""))
				return a.onWeb(p, func(h *recipes.Host) { h.Do(read(a, h)) })
			})
			for _, a.version = range []string{"one", "two"} {
				a.expectShipped(a.client.Apply(t.Context(), a))
			}
		})
	}
}

func TestLocalFileWhereverItIsMade(t *testing.T) {
	after := func(h *recipes.Host, s recipes.Step, then func()) {
		h.After(s, func(*recipes.Host, recipes.Result) error { then(); return nil })
	}
	for name, stages := range map[string]func(*artifact, *recipes.Play) error{
		"large, and read in Build": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "build", a.compile("head -c 1100000 /dev/zero >>dist/app"))
			upload := a.upload(nil)
			return a.onWeb(p, func(h *recipes.Host) { after(h, recipes.Step{}, func() { h.Do(upload) }) })
		},
		"by a script with the time": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "build", a.compile(sh.Cmd("echo", time.Now().String())))
			return a.ship(p)
		},
		"delegated": func(a *artifact, p *recipes.Play) error {
			return errors.Join(a.onWeb(p, func(h *recipes.Host) { h.Task(a.compile("")).On(recipes.ControlNode(p.Inventory)) }), a.ship(p))
		},
		"cleaned before": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "clean", a.run("rm -rf dist"))
			a.locally(p, "build", a.compile(""))
			return a.ship(p)
		},
		"cleaned afterwards": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "build", a.compile(""))
			err := a.ship(p)
			a.locally(p, "clean", a.run("rm -rf dist"))
			a.locally(p, "announce", a.run("true"))
			return err
		},
		"before After": func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) {
				dist := h.Task(file.Directory{Path: a.dir + "/dist"})
				h.Do(a.compile(""))
				after(h, dist, func() { h.Do(a.upload(h)) })
			})
		},
		"by an earlier After": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "prepare", a.run("mkdir -p dist; touch dist/app"))
			return a.onWeb(p, func(h *recipes.Host) {
				after(h, recipes.Step{}, func() { h.Do(file.Content{Path: a.dir + "/dist/app", Body: a.text()}) })
				after(h, recipes.Step{}, func() { h.Do(a.upload(h)) })
			})
		},
		"only if it is not there yet": func(a *artifact, p *recipes.Play) error {
			_, missing := os.Stat(a.dir + "/" + a.version)
			a.locally(p, "build", a.compile(sh.Cmd("touch", a.version)))
			if missing == nil {
				return a.onWeb(p, func(h *recipes.Host) { h.Do(a.run("false")) })
			}
			return a.onWeb(p, func(h *recipes.Host) { h.Do(a.run("cp dist/app out")) })
		},
		"no file, but values that vary": func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) {
				h.Do(a.compile("sleep 1"), file.Content{Path: a.dir + "/id", Body: rand.Text()})
				h.Do(file.Content{Path: a.dir + "/out/app", Body: a.version + time.Now().Format(time.DateTime)})
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, stages)
			for _, a.version = range []string{"one", "two"} {
				a.expectShipped(a.client.Apply(t.Context(), a))
			}
		})
	}
	for name, role := range map[string]func(*artifact, *recipes.Host){
		"in the same stage": func(a *artifact, h *recipes.Host) { h.Do(a.compile(""), a.upload(h)) },
		"in the chain of an After": func(a *artifact, h *recipes.Host) {
			after(h, recipes.Step{}, func() { h.Do(file.Content{Path: a.dir + "/dist/app", Body: a.text()}) })
			path := a.dir + "/dist/app"
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Do(file.Content{Path: a.dir + "/out/app", Body: string(recipes.Must(os.ReadFile(path)))})
				return nil
			})
		},
		"in the same After": func(a *artifact, h *recipes.Host) {
			after(h, recipes.Step{}, func() { h.Do(a.compile(""), a.upload(h)) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.locally(p, "prepare", a.run("mkdir -p dist; touch dist/app"))
				return a.onWeb(p, func(h *recipes.Host) { role(a, h) })
			})
			_, err := a.client.Apply(t.Context(), a)
			if err == nil || !regexp.MustCompile("/out/app(: the task| on web) is out of date").MatchString(err.Error()) {
				t.Errorf("error: %v", err)
			}
			a.expectShipped(a.client.Apply(t.Context(), a))
		})
	}
}

func TestLocalFileThatNoStageMakes(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", command.Command{Name: "build", Script: "touch other", Directory: a.dir, Creates: a.dir + "/other"})
		return a.ship(p)
	})
	if _, err := a.client.Apply(t.Context(), a); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("apply: %v", err)
	}
	if _, err := a.client.Check(t.Context(), a); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("check: %v", err)
	}
}

func TestLocalFileWhoseNameVaries(t *testing.T) {
	builds := 0
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		builds++
		if builds > 1000 {
			return errors.New("the run does not end")
		}
		path := fmt.Sprint(a.dir, "/app-", builds)
		a.locally(p, "build", a.run(sh.Cmd("touch", path)))
		return a.onWeb(p, func(h *recipes.Host) {
			h.Do(file.Upload{Path: a.dir + "/out/app", Source: recipes.Must(file.Local(path))})
		})
	})
	_, err := a.client.Check(t.Context(), a)
	if err != nil {
		t.Errorf("check: %v", err)
	}
	_, err = a.client.Apply(t.Context(), a)
	if text := fmt.Sprint(err); !strings.Contains(text, "localfiles_test.go:") || !strings.Contains(text, "without a time or a random value") {
		t.Errorf("apply: %v", err)
	}
}

func TestLocalFileInAPlan(t *testing.T) {
	for name, maker := range map[string]func(*artifact) tasks.Task{
		"script": func(a *artifact) tasks.Task { return a.compile("") },
		"file": func(a *artifact) tasks.Task {
			return file.Tree{Path: a.dir + "/dist", Entries: []file.Entry{{Name: "app", Body: a.text()}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.locally(p, "build", maker(a))
				return a.ship(p)
			})
			for _, a.version = range []string{"one", "two"} {
				job, err := a.client.Prepare(t.Context(), a)
				if err != nil {
					t.Fatal(err)
				}
				made, _, err := job.Plan(t.Context())
				if err != nil || len(made.Tasks) != 2 {
					t.Fatalf("%+v, %v", made.Tasks, err)
				}
				for _, task := range made.Tasks {
					if task.Stage != "build" && task.Result != report.Waiting && (name == "script" || !task.Provisional) {
						t.Errorf("the plan is certain of %+v", task)
					}
				}
				a.expectShipped(job.ApplyPlan(t.Context(), made))
			}
		})
	}
}
