package rebuildtest_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// lateUses are ways to ship a text that no made-up result shows.
func lateUses() map[string]func(*recipes.Host, file.Content) {
	return map[string]func(*recipes.Host, file.Content){
		"without source": shipWithoutSource,
		"for one output": func(h *recipes.Host, app file.Content) {
			h.After(h.Task(command.Read{Name: "state", Script: "printf due"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "due" {
					h.Do(app)
				}
				return nil
			})
		},
		"if it differs": func(h *recipes.Host, app file.Content) {
			h.After(h.Task(command.Read{Name: "installed", Script: "printf old"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout != "" && r.Stdout != app.Body {
					h.Do(app)
				}
				return nil
			})
		},
		"if it differs, without source": shipIfDifferentWithoutSource,
		"only once": func(h *recipes.Host, app file.Content) {
			shipped := false
			h.After(h.Task(command.Read{Name: "state", Script: "printf due"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "due" && !shipped {
					shipped = true
					h.Do(app)
				}
				return nil
			})
		},
		"nested": func(h *recipes.Host, app file.Content) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.After(h.Task(command.Read{Name: "state", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
					h.Do(app)
					return nil
				})
				return nil
			})
		},
		"deferred": func(h *recipes.Host, app file.Content) {
			h.Do(recipes.Deferred{Name: "app", From: []inventory.Host{h.Host}, Source: "true", Make: func([]recipes.Answer) (recipes.Resolved, error) {
				return recipes.Resolved{Task: app}, nil
			}})
		},
	}
}

func (a *artifact) content() file.Content {
	return file.Content{Path: a.dir + "/out/app", Body: string(recipes.Must(os.ReadFile(a.dir + "/dist/app")))}
}

func TestLateWorkKeepsTheFirstChoice(t *testing.T) {
	for _, output := range []string{"", "due", "7"} { // a made-up result has the first
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			_, missing := os.Stat(a.dir + "/key")
			a.locally(p, "key", a.run("touch key"))
			return a.onWeb(p, func(h *recipes.Host) {
				h.After(h.Task(command.Read{Name: "state", Script: sh.Cmd("printf", output)}), func(h *recipes.Host, r recipes.Result) error {
					h.Do(command.Read{Name: "always", Script: "true"})
					if missing != nil && (r.Stdout == output || output == "7") || r.Stdout == "0" {
						h.Do(file.Content{Path: a.dir + "/out/app", Body: a.version})
					}
					return nil
				})
			})
		})
		result, err := a.client.Apply(t.Context(), a)
		a.expectShipped(result, err)
		if !strings.Contains(fmt.Sprint(result.Warnings), "leaves it out") {
			t.Errorf("warnings: %q", result.Warnings)
		}
	}
}

func TestLateWorkInAlwaysRestoresOldContent(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		previous := a.content()
		a.locally(p, "build", a.run("echo next >dist/app"))
		return a.onWeb(p, func(h *recipes.Host) {
			h.Try(func(h *recipes.Host) error {
				h.Do(a.run("cp dist/app out/app"))
				return nil
			}).Always(func(h *recipes.Host) error {
				shipWithoutSource(h, previous)
				return nil
			})
		})
	})
	a.write("dist/app", a.version)
	result, err := a.client.Apply(t.Context(), a)
	a.expectShipped(result, err)
	a.expectWarning(result, "as it was before a change")
}

func TestLateWorkWithAnOldLocalFileFails(t *testing.T) {
	for name, use := range lateUses() {
		for _, sameStage := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", in the same stage: ", sameStage), func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					if !sameStage && !a.lacks("out") { // after that use of a file, work without source is not renewed
						a.locally(p, "build", a.compile(""))
					}
					return a.onWeb(p, func(h *recipes.Host) {
						if sameStage {
							h.Do(a.compile(""))
						}
						use(h, a.content())
					})
				})
				a.write("dist/app", "old")
				_, err := a.client.Apply(t.Context(), a)
				if !strings.Contains(fmt.Sprint(err), "is out of date") {
					t.Errorf("error: %v", err)
				}
				a.expectShipped(a.client.Apply(t.Context(), a))
			})
		}
	}
}

func TestOldLocalFileInLateWorkIsNotHidden(t *testing.T) {
	use := lateUses()["for one output"]
	ship := func(a *artifact, h *recipes.Host) { use(h, a.content()) }
	makeKey := func(a *artifact, h *recipes.Host) {
		if _, err := os.Stat(a.dir + "/key"); err != nil {
			h.Do(a.run("touch key"))
		}
	}
	shipAndRun := func(script sh.Script) func(*artifact, *recipes.Host) {
		return func(a *artifact, h *recipes.Host) {
			ship(a, h)
			h.Do(a.run(script))
		}
	}
	for name, c := range map[string]struct {
		before, ship func(*artifact, *recipes.Host)
	}{
		"by a choice": {makeKey, ship},
		"by a choice, if the old one needs no work": {makeKey, func(a *artifact, h *recipes.Host) {
			shipIfDifferentWithoutSource(h, a.content())
		}},
		"if only the old one is an upgrade": {ship: func(a *artifact, h *recipes.Host) {
			app, wanted := a.content(), "v1"
			if app.Body == "old" {
				wanted = "v3"
			}
			h.After(h.Task(command.Read{Name: "installed", Script: "printf v2"}), func(h *recipes.Host, r recipes.Result) error {
				if strings.HasPrefix(r.Stdout, "v") && r.Stdout < wanted {
					h.Do(app)
				}
				return nil
			})
		}},
		"by a counter": {func(a *artifact, h *recipes.Host) {
			count, _ := os.ReadFile(a.dir + "/count")
			h.Do(file.Content{Path: a.dir + "/count", Body: fmt.Sprint(len(count))})
		}, ship},
		"by its removal":    {ship: shipAndRun("rm dist/app")},
		"by another change": {ship: shipAndRun("echo next >dist/app")},
		"if the new one needs no work": {ship: func(a *artifact, h *recipes.Host) {
			app := a.content()
			h.After(h.Task(command.Read{Name: "installed", Script: sh.Cmd("echo", a.text())}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout != "" && r.Stdout != app.Body {
					h.Do(app)
				}
				return nil
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.hideInputs()
				if c.before != nil {
					p.AddError(a.onWeb(p, func(h *recipes.Host) { c.before(a, h) }))
				}
				a.locally(p, "build", a.compile(""))
				return a.onWeb(p, func(h *recipes.Host) { c.ship(a, h) })
			})
			a.write("dist/app", "old")
			_, err := a.client.Apply(t.Context(), a)
			if !strings.Contains(fmt.Sprint(err), "out/app on web is out of date") {
				t.Errorf("error: %v", err)
			}
		})
	}
}

// release keeps a file in a field, and ships it unless the host has that version.
type release struct {
	*artifact
	app file.Content
}

func (r *release) Build(p *recipes.Play) error {
	r.hideInputs()
	r.locally(p, "build", r.compile(""))
	r.app = r.content()
	return r.onWeb(p, func(h *recipes.Host) {
		h.After(h.Task(command.Read{Name: "installed", Script: sh.Cmd("echo", r.text())}), func(h *recipes.Host, got recipes.Result) error {
			if got.Stdout != "" && got.Stdout != r.app.Body {
				h.Do(r.app)
			}
			return nil
		})
	})
}

func TestLateWorkWithAnOldFileInAFieldFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, nil)
	a.write("dist/app", "old")
	_, err := a.client.Apply(t.Context(), &release{artifact: a})
	if !strings.Contains(fmt.Sprint(err), "is out of date") {
		t.Errorf("error: %v", err)
	}
}

func TestLateWorkMayDifferForOtherReasons(t *testing.T) {
	for name, use := range lateUses() {
		for reason, role := range map[string]func(*artifact, *recipes.Host){
			"random": func(a *artifact, h *recipes.Host) {
				use(h, file.Content{Path: a.dir + "/out/app", Body: a.version + rand.Text()})
			},
			"time": func(a *artifact, h *recipes.Host) {
				use(h, file.Content{Path: a.dir + "/out/app", Body: a.version + time.Now().Format(" "+time.DateTime)})
			},
			"random, and the file is removed": func(a *artifact, h *recipes.Host) {
				use(h, file.Content{Path: a.dir + "/out/app", Body: a.content().Body + rand.Text()})
				h.Do(a.run("rm dist/app"))
			},
			"file changes afterwards": func(a *artifact, h *recipes.Host) {
				use(h, a.content())
				h.Do(a.run("echo next >dist/app"))
			},
		} {
			t.Run(name+", "+reason, func(t *testing.T) {
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					a.locally(p, "touch", a.run("touch other"))
					return a.onWeb(p, func(h *recipes.Host) { role(a, h) })
				})
				a.write("dist/app", a.version)
				a.expectShipped(a.client.Apply(t.Context(), a))
			})
		}
	}
}

//line missing.go:200
func shipWithoutSource(h *recipes.Host, app file.Content) {
	h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
		h.Do(app)
		return nil
	})
}

func shipIfDifferentWithoutSource(h *recipes.Host, app file.Content) {
	h.After(h.Task(command.Read{Name: "installed", Script: "printf old"}), func(h *recipes.Host, r recipes.Result) error {
		if r.Stdout != "" && r.Stdout != app.Body {
			h.Do(app)
		}
		return nil
	})
}

func TestLateWorkKeepsAFileThatIsReadBeforeItsStage(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		previous := string(recipes.Must(os.ReadFile(a.dir + "/dist/app")))
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(h.Task(command.Read{Name: "state", Script: "printf broken"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "broken" {
					h.Do(file.Content{Path: a.dir + "/out/app", Body: previous})
				}
				return nil
			})
		})
	})
	a.write("dist/app", "old")
	a.expectStale(a.client.Apply(t.Context(), a))
	a.expectFile("out/app", "old")
}
