package rebuildtest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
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
	a.client = remoteClient(t)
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

// stagePublisher has one stage, in which a read makes the page and a change sends it.
type stagePublisher struct{ Page, Live, Where string }

func (r stagePublisher) Build(p *recipes.Play) error {
	read := command.Read{Name: "build", Script: `printf new >"$PAGE"`, Environment: map[string]string{"PAGE": r.Page}}
	send := file.Content{Path: r.Live, Body: string(recipes.Must(os.ReadFile(r.Page)))}
	if r.Where == "on ControlNode" {
		p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, adding(file.Directory{Path: filepath.Dir(r.Page), Mode: 0o700}, read, send))
		return nil
	}
	return p.On("web", asRole(func(h *recipes.Host) {
		build := h.Task(read)
		if r.Where == "delegated" {
			build.On(recipes.ControlNode(p.Inventory))
		}
		h.Do(send, command.Run{Name: "restart", Script: sh.Cmd("touch", r.Live+".restarted")})
	}))
}

func TestRunFailsIfAReadWritesAFileBeforeAChange(t *testing.T) {
	t.Parallel()
	for _, where := range []string{"on a managed host", "delegated", "on ControlNode"} {
		t.Run(where, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, nil)
			a.write("dist/app", "old")
			a.expectStaleOnce(stagePublisher{a.dir + "/dist/app", a.dir + "/out/app", where})
		})
	}
}

// lookupStagePublisher is like [stagePublisher], with a lookup.
type lookupStagePublisher struct{ Page, Live, Host string }

func (r lookupStagePublisher) Build(p *recipes.Play) error {
	host, listed := p.Inventory.Host(r.Host)
	if !listed {
		host = recipes.ControlNode(p.Inventory)
	}
	p.Stage("publish", []inventory.Host{host}, asRole(func(h *recipes.Host) {
		playbook.Task(h, `debug: {msg: "{{ lookup('pipe', script) }}"}`, vars.Named("script", "printf new >"+string(sh.Word(r.Page))))
		h.Do(file.Content{Path: r.Live, Body: string(recipes.Must(os.ReadFile(r.Page)))})
	}))
	return nil
}

func TestRunFailsIfALookupWritesAFileOfItsOwnStage(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"web", "ControlNode"} {
		for _, live := range []string{"old", "older"} { // only the second makes the stage report a change
			t.Run(host+" has "+live, func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, nil)
				a.write("dist/app", "old")
				a.write("out/app", live)
				a.expectStaleOnce(lookupStagePublisher{a.dir + "/dist/app", a.dir + "/out/app", host})
			})
		}
	}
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

// renewer reads a file that it changes after a read, which writes only a log.
type renewer struct {
	Dir     string
	Counter bool // otherwise it makes a backup, and a script writes the file
}

func (r renewer) Build(p *recipes.Play) error {
	key := recipes.Must(os.ReadFile(r.Dir + "/key"))
	count := string(recipes.Must(os.ReadFile(r.Dir + "/count")))
	p.Stage("renew", []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) {
		h.Do(file.Content{Path: r.Dir + "/key", Body: string(key), Mode: 0o400})
		h.Do(command.Read{Name: "ask", Script: "sh -c date 2>log", Directory: r.Dir})
		if r.Counter {
			h.Do(file.Content{Path: r.Dir + "/count", Body: count + "x"})
			return
		}
		h.Do(file.Content{Path: r.Dir + "/backup", Body: count})
		h.Do(command.Run{Name: "count", Script: `sh -c "printf xx >count"`, Directory: r.Dir})
	}))
	return nil
}

func TestFileThatAChangeWritesIsNotBlamedOnARead(t *testing.T) {
	t.Parallel()
	for _, counter := range []bool{false, true} {
		a := newArtifact(t, nil)
		a.write("dist/key", "key")
		a.write("dist/count", "x")
		_, err := a.client.Apply(t.Context(), renewer{a.dir + "/dist", counter})
		if err != nil || a.read("dist/count") != "xx" {
			t.Errorf("counter: %t; the count is %q; error: %v", counter, a.read("dist/count"), err)
		}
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
