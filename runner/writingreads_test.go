package runner_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// localReads are the ways to add a stage that runs a read on the control node.
func localReads() map[string]func(*artifact, *recipes.Play, command.Read) {
	return map[string]func(*artifact, *recipes.Play, command.Read){
		"on ControlNode":    func(a *artifact, p *recipes.Play, read command.Read) { a.locally(p, "build", read) },
		"on a managed host": func(_ *artifact, p *recipes.Play, read command.Read) { p.AddError(p.On("control", adding(read))) },
		"delegated in After": func(a *artifact, p *recipes.Play, read command.Read) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.Task(read).On(recipes.ControlNode(p.Inventory))
					return nil
				})
			}))
		},
	}
}

func (a *artifact) buildingRead() command.Read {
	return command.Read{Name: "build", Script: `sh -c "$BUILD"`, Directory: a.dir, Environment: map[string]string{"BUILD": "printf new >dist/app"}}
}

// expectNewContent allows a first run to fail after it has sent the file, since hrun may not know the order of its read.
func (a *artifact) expectNewContent(r recipes.Recipe) {
	a.t.Helper()
	a.write("dist/app", "old")
	_, err := a.client.Apply(a.t.Context(), r)
	got := a.read("out/app")
	if strings.Contains(fmt.Sprint(err), "cannot tell whether it needs the old content") {
		_, err = a.client.Apply(a.t.Context(), r)
	}
	if err != nil || got != "new" {
		a.t.Errorf("%T: the host has %q; error: %v", r, got, err)
	}
}

func TestFileThatAReadWritesIsShipped(t *testing.T) {
	for name, addStage := range localReads() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				addStage(a, p, a.buildingRead())
				return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}))
			})
			a.expectNewContent(a)
		})
	}
}

// pagePublisher reads a file whose path its source shows, and that its script does not.
type pagePublisher struct{ Page, Live string }

func (r pagePublisher) Build(p *recipes.Play) error {
	p.AddError(p.On("control", adding(command.Read{Name: "build", Script: `printf new >"$PAGE"`, Environment: map[string]string{"PAGE": r.Page}})))
	return p.On("web", adding(file.Content{Path: r.Live, Body: string(recipes.Must(os.ReadFile(r.Page)))}))
}

func TestFileThatAReadWritesIsFoundByItsPath(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		read := command.Read{Name: "build", Script: "printf new >" + sh.Word(a.dir+"/dist/app")}
		a.locally(p, "build", read)
		return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}))
	})
	a.expectNewContent(a)
	a.expectNewContent(pagePublisher{a.dir + "/dist/app", a.dir + "/out/app"})
}

// lookupPublisher is like pagePublisher, but a lookup on the managed host makes the page.
type lookupPublisher struct{ Page, Live string }

func (r lookupPublisher) Build(p *recipes.Play) error {
	p.AddError(p.On("web", asRole(func(h *recipes.Host) {
		playbook.Task(h, `debug: {msg: "{{ lookup('pipe', script) }}"}`, vars.Named("script", "printf new >"+string(sh.Word(r.Page))))
	})))
	return p.On("web", adding(file.Content{Path: r.Live, Body: string(recipes.Must(os.ReadFile(r.Page)))}))
}

func TestFileThatALookupWritesIsShipped(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, nil)
	a.expectNewContent(lookupPublisher{a.dir + "/dist/app", a.dir + "/out/app"})
}

func TestFileThatALookupWritesIsShippedToARemoteHost(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, nil)
	l := newLab(t, "web")
	l.host[0].Connection.Kind = inventory.SSH // the lab's dialer opens a local shell for it
	a.client = l.client(runner.Options{})
	a.expectNewContent(lookupPublisher{a.dir + "/dist/app", a.dir + "/out/app"})
}

func TestFileThatAReadCopiesWithItsTimeIsShipped(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", command.Read{Name: "copy", Script: "cp -p dist/built dist/app", Directory: a.dir})
		return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}))
	})
	a.write("dist/built", "new")
	a.expectNewContent(a)
}

func TestRunFailsIfAReadWritesAFileOfItsOwnStage(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			h.Task(a.buildingRead()).On(recipes.ControlNode(p.Inventory))
			h.Do(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")})
		})
	})
	a.write("dist/app", "old")
	a.write("out/app", "old")
	err := plainApply(a)
	if !strings.Contains(fmt.Sprint(err), "is out of date") {
		t.Errorf("error: %v", err)
	}
}

func TestRunFailsIfAReadWritesAFileBeforeAChange(t *testing.T) {
	for name, delegated := range map[string]bool{"on a managed host": false, "delegated": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				return a.onWeb(p, func(h *recipes.Host) {
					build := h.Task(a.buildingRead())
					if delegated {
						build.On(recipes.ControlNode(p.Inventory))
					}
					h.Do(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}, a.run("touch restarted"))
				})
			})
			a.write("dist/app", "old")
			a.expectStaleOnce(a)
		})
	}
}

func TestRunFailsIfAReadOnTheControlNodeWritesAFileAfterAChange(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, adding(
			file.Directory{Path: a.dir + "/cache"}, a.buildingRead(), file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}))
		return nil
	})
	a.write("dist/app", "old")
	a.expectStaleOnce(a)
}

// sameStagePublisher is like lookupPublisher, with one stage.
type sameStagePublisher struct{ Page, Live string }

func (r sameStagePublisher) Build(p *recipes.Play) error {
	return p.On("web", asRole(func(h *recipes.Host) {
		playbook.Task(h, `debug: {msg: "{{ lookup('pipe', script) }}"}`, vars.Named("script", "printf new >"+string(sh.Word(r.Page))))
		h.Do(file.Content{Path: r.Live, Body: string(recipes.Must(os.ReadFile(r.Page)))})
	}))
}

func TestRunFailsIfALookupWritesAFileBeforeAChange(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, nil)
	a.write("dist/app", "old")
	a.expectStaleOnce(sameStagePublisher{a.dir + "/dist/app", a.dir + "/out/app"})
}

func (a *artifact) expectStaleOnce(r recipes.Recipe) {
	a.t.Helper()
	_, err := a.client.Apply(a.t.Context(), r)
	if !strings.Contains(fmt.Sprint(err), "is out of date") {
		a.t.Errorf("the host has %q; error: %v", a.read("out/app"), err)
	}
	_, err = a.client.Apply(a.t.Context(), r)
	if err != nil || a.read("out/app") != "new" {
		a.t.Errorf("after the next run, the host has %q; error: %v", a.read("out/app"), err)
	}
}

func TestFileThatAChangeWritesIsNotBlamedOnAnEarlierRead(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.Stage("renew", []inventory.Host{recipes.ControlNode(p.Inventory)}, adding(
			command.Read{Name: "ask", Script: "sh -c date", Directory: a.dir},
			file.Content{Path: a.dir + "/out/backup", Body: a.read("dist/app")},
			a.run(`sh -c "printf new >dist/app"`)))
		return nil
	})
	a.write("dist/app", "old")
	err := plainApply(a)
	if err != nil || a.read("out/backup") != "old" {
		t.Errorf("the backup has %q; error: %v", a.read("out/backup"), err)
	}
}

// hiddenPublisher reads a file whose path neither its source nor its script shows.
type hiddenPublisher struct {
	Dirs     map[string]string
	Script   sh.Script
	OneStage bool
	Token    string // of the build that has run
}

func (r *hiddenPublisher) Build(p *recipes.Play) error {
	r.Token = rand.Text()
	read := command.Read{Name: "build", Script: r.Script, Directory: r.Dirs["empty"], Environment: map[string]string{"OUT": r.Dirs["site"]}}
	page := string(recipes.Must(os.ReadFile(r.Dirs["site"] + "/dist/app")))
	if !r.OneStage {
		p.AddError(p.On("control", adding(read)))
	}
	return p.On("web", asRole(func(h *recipes.Host) {
		if r.OneStage {
			h.Do(read)
		}
		h.Do(file.Content{Path: r.Dirs["site"] + "/out/app", Body: page})
		h.Do(command.Read{Name: "token", Script: sh.Cmd("echo", r.Token) + ` >"$OUT/token"`, Directory: read.Directory, Environment: read.Environment})
	}))
}

func TestFileThatAReadWritesAtAnUnknownPathGetsAWarning(t *testing.T) {
	for _, oneStage := range []bool{true, false} {
		for script, warns := range map[sh.Script]bool{`printf new >"$OUT/dist/app"`: true, `sh -c 'ls "$OUT"'`: false} {
			t.Run(fmt.Sprint(oneStage, warns), func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, nil)
				a.write("dist/app", "old")
				a.write("out/app", "old")
				r := &hiddenPublisher{Dirs: map[string]string{"site": a.dir, "empty": t.TempDir()}, Script: script, OneStage: oneStage}
				result, err := a.client.Apply(t.Context(), r)
				if err != nil || strings.Contains(fmt.Sprint(result.Warnings), "may be out of date") != warns {
					t.Errorf("warnings: %q; error: %v", result.Warnings, err)
				}
				if got := a.read("token"); got != r.Token+"\n" {
					t.Errorf("the host has the token %q, but the recipe has %q", got, r.Token)
				}
			})
		}
	}
}

// The mode of a file changes its time too.
func TestCounterAfterAReadAndAChangeOfMode(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.Stage("count", []inventory.Host{recipes.ControlNode(p.Inventory)}, adding(
			file.Attributes{Path: a.dir + "/dist/key", Mode: 0o400},
			command.Read{Name: "ask", Script: "sh -c date", Directory: a.dir},
			file.Content{Path: a.dir + "/dist/count", Body: a.read("dist/count") + "x"}))
		return nil
	})
	a.write("dist/key", "key")
	a.write("dist/count", "x")
	err := plainApply(a)
	if err != nil || a.read("dist/count") != "xx" {
		t.Errorf("the count is %q; error: %v", a.read("dist/count"), err)
	}
}

// After a change, the value would count as one from a file, since it is new in every later build.
func TestReadThatWritesNothingIsNoChange(t *testing.T) {
	t.Parallel()
	elsewhere := t.TempDir() + "/asked"
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "other", a.run("printf x >out/other"))
		_, err := os.Stat(elsewhere)
		return a.onWeb(p, func(h *recipes.Host) {
			ask := command.Read{Name: "ask", Script: `touch "$ASKED"`, Directory: a.dir, Environment: map[string]string{"ASKED": elsewhere}}
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Task(ask).On(recipes.ControlNode(p.Inventory))
				return nil
			})
			h.Do(command.Read{Name: "use", Script: sh.Cmd("true", a.read("dist/app"), fmt.Sprint(err))})
		})
	})
	a.write("dist/app", "same")
	result, err := a.client.Apply(t.Context(), a)
	if err != nil || len(result.Warnings) > 0 {
		t.Errorf("warnings: %q; error: %v", result.Warnings, err)
	}
}
