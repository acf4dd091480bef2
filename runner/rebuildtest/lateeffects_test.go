package rebuildtest_test

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// auditedRelease ships a file from a function of After, which also adds to a list behind a lock.
type auditedRelease struct {
	*artifact
	sameStage bool
	role      func(*auditedRelease, *recipes.Host)

	mu      sync.Mutex
	shipped []string
}

func (r *auditedRelease) Build(p *recipes.Play) error {
	if !r.sameStage && !r.lacks("out") { // after that use of a file, work without source is not renewed
		r.locally(p, "build", r.compile(""))
	}
	return r.onWeb(p, func(h *recipes.Host) {
		if r.sameStage {
			h.Do(r.compile(""))
		}
		r.role(r, h)
	})
}

func (r *auditedRelease) audit(host string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.shipped = append(r.shipped, host)
}

func (r *auditedRelease) readInBuild(h *recipes.Host) {
	text := string(recipes.Must(os.ReadFile(r.dir + "/dist/app")))
	h.After(h.Task(r.run("true")), func(h *recipes.Host, _ recipes.Result) error {
		r.audit(h.Name)
		h.Do(file.Content{Path: r.dir + "/out/app", Body: text})
		return nil
	})
}

func (r *auditedRelease) readInside(h *recipes.Host) {
	recipes.Must(os.ReadFile(r.dir + "/dist/app")) // as for another task
	h.After(h.Task(r.run("true")), func(h *recipes.Host, _ recipes.Result) error {
		r.audit(h.Name)
		h.Do(file.Content{Path: r.dir + "/out/app", Body: string(recipes.Must(os.ReadFile(r.dir + "/dist/app")))})
		return nil
	})
}

const untestable = "has side effects, so hrun cannot call it again"

// It must not run in parallel, since the reads of other tests would count.
func TestLateWorkThatFillsAList(t *testing.T) {
	for name, c := range map[string]struct {
		role  func(*auditedRelease, *recipes.Host)
		fails bool
	}{
		"read in Build": {(*auditedRelease).readInBuild, true},
		"read inside":   {(*auditedRelease).readInside, false},
		"read in Build, without source": {func(r *auditedRelease, h *recipes.Host) {
			app := r.content()
			r.withoutSource(h, func() file.Content { return app })
		}, true},
		"read inside, without source": {func(r *auditedRelease, h *recipes.Host) { r.withoutSource(h, r.content) }, false},
	} {
		for _, sameStage := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", in the same stage: ", sameStage), func(t *testing.T) {
				r := &auditedRelease{artifact: newArtifact(t, nil), sameStage: sameStage, role: c.role}
				r.write("dist/app", "old")
				result, err := r.client.Apply(t.Context(), r)
				if !c.fails {
					r.expectShipped(result, err)
				} else if !strings.Contains(fmt.Sprint(err), untestable) {
					t.Errorf("error: %v", err)
				}
				if len(r.shipped) != 1 {
					t.Errorf("shipped to %q", r.shipped)
				}
			})
		}
	}
}

func TestLateWorkWithoutSourceThatAnOldFileLeavesOut(t *testing.T) {
	t.Parallel()
	r := &auditedRelease{artifact: newArtifact(t, nil), role: (*auditedRelease).unlessOldWithoutSource}
	r.write("dist/app", "old")
	_, err := r.client.Apply(t.Context(), r)
	if !strings.Contains(fmt.Sprint(err), untestable) {
		t.Errorf("error: %v", err)
	}
}

// singleRelease ships a file to the first host that arrives.
type singleRelease struct {
	*artifact
	once func(func()) // if nil, done is used
	done bool
}

func (r *singleRelease) Build(p *recipes.Play) error {
	r.hideInputs()
	r.locally(p, "build", r.compile(""))
	app := file.Content{Path: r.dir + "/out/app", Body: string(recipes.Must(os.ReadFile(r.dir + "/dist/app")))}
	return r.onWeb(p, func(h *recipes.Host) {
		h.After(h.Task(command.Read{Name: "state", Script: "printf due"}), func(h *recipes.Host, got recipes.Result) error {
			switch {
			case got.Stdout == "":
			case r.once != nil:
				r.once(func() { h.Do(app) })
			case !r.done:
				r.done = true
				h.Do(app)
			default:
				h.Do(command.Read{Name: "join", Script: "true"})
			}
			return nil
		})
	})
}

func TestLateWorkThatIsAddedOnce(t *testing.T) {
	a := newArtifact(t, nil)
	a.write("dist/app", "old")
	a.expectStale(a.client.Apply(t.Context(), &singleRelease{artifact: a}))

	r := &singleRelease{artifact: a}
	a.expectShipped(a.client.Apply(t.Context(), r))
	if !r.done {
		t.Error("the field was not restored")
	}

	a.write("dist/app", "old")
	_, err := a.client.Apply(t.Context(), &singleRelease{artifact: a, once: new(sync.Once).Do})
	if !strings.Contains(fmt.Sprint(err), untestable) {
		t.Errorf("error: %v", err)
	}
}

func TestLateWorkFillsAListForALaterStage(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		var peers []string
		a.locally(p, "touch", a.run("touch other"))
		p.AddError(p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			turn := map[string]sh.Script{"control": "until test -e web; do sleep 0.1; done", "web": "true"}
			h.After(h.Task(a.run(turn[h.Name])), func(h *recipes.Host, _ recipes.Result) error {
				peers = append(peers, h.Name)
				h.Task(a.run(sh.Cmd("touch", h.Name)))
				return nil
			})
			return nil
		})))
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(h.Task(a.run("true")), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(file.Content{Path: a.dir + "/out/app", Body: fmt.Sprint(peers)})
				return nil
			})
		})
	})
	a.version = "[web control]"
	a.expectShipped(a.client.Apply(t.Context(), a))
}

//line missing.go:300
func (r *auditedRelease) withoutSource(h *recipes.Host, app func() file.Content) {
	h.After(h.Task(r.run("true")), func(h *recipes.Host, _ recipes.Result) error {
		r.audit(h.Name)
		h.Do(app())
		return nil
	})
}

func (r *auditedRelease) unlessOldWithoutSource(h *recipes.Host) {
	app := r.content()
	h.After(h.Task(command.Read{Name: "installed", Script: "printf old"}), func(h *recipes.Host, got recipes.Result) error {
		r.audit(h.Name)
		if got.Stdout != app.Body {
			h.Do(app)
		}
		return nil
	})
}
