package runner_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/guard"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// twoSteps is a task of a user, whose first step is a script.
type twoSteps struct{ First sh.Script }

func (twoSteps) String() string   { return "two steps" }
func (twoSteps) Probe() sh.Script { return "" }

func (t twoSteps) Plan(string) (tasks.Change, error) {
	return tasks.Change{Always: true, Steps: []tasks.Step{{Field: "first", Op: tasks.Run, Do: t.First}, {Field: "second", Op: tasks.Run, Do: "true"}}}, nil
}

// withScript returns tasks that run a script in each way that a user can give one.
func withScript(s sh.Script, path string) map[string]tasks.Task {
	long := sh.Script("\n#" + strings.Repeat("x", 2<<20))
	return map[string]tasks.Task{
		"run":          command.Run{Name: "s", Script: s},
		"long run":     command.Run{Name: "s", Script: s + long},
		"directory":    command.Run{Name: "s", Script: s, Directory: "/tmp"},
		"command":      command.Command{Name: "s", Script: s, Creates: path},
		"input":        command.Command{Name: "s", Script: s, Creates: path, Input: sh.NewSecret("jelly fish")},
		"unless":       command.Command{Name: "s", Script: "false", Unless: s},
		"read":         command.Read{Name: "s", Script: s},
		"steps":        twoSteps{s},
		"long steps":   twoSteps{s + long},
		"wait":         wait.Until{Name: "s", Holds: s, Within: time.Second},
		"expect":       expect.That{Condition: condition.Command{Name: "s", Script: s}},
		"verify":       file.Content{Path: path, Body: "new", Verify: s},
		"verify line":  file.Line{Path: path, Line: "new", Create: true, Verify: s},
		"verify block": file.Block{Path: path, Name: "b", Body: "new", Create: true, Verify: s},
		"secret":       file.Secret{Path: path, Body: sh.NewSecret("jelly fish"), Verify: s},
	}
}

// places returns the ways to add a task.
func places() map[string]func(*recipes.Host, tasks.Task) {
	other := command.Run{Name: "other", Script: "true"}
	rolling := func(r recipes.Rolling) *recipes.Rolling {
		r.Name = "update"
		return &r
	}
	return map[string]func(*recipes.Host, tasks.Task){
		"alone":     func(h *recipes.Host, t tasks.Task) { h.Do(t) },
		"notifying": func(h *recipes.Host, t tasks.Task) { h.DoThen(t, h.Handler("h", command.Action{Script: "true"})) },
		"a cause":   func(h *recipes.Host, t tasks.Task) { cause := h.Task(t); h.Task(other).IfChanged(cause) },
		"caused":    func(h *recipes.Host, t tasks.Task) { cause := h.Task(other); h.Task(t).IfChanged(cause) },
		"delegated": func(h *recipes.Host, t tasks.Task) {
			h.Task(t).On(h.Host).Notify(h.Handler("h", command.Action{Script: "true"}))
		},
		"draining": func(h *recipes.Host, t tasks.Task) {
			h.RollingUpdate(rolling(recipes.Rolling{Before: []tasks.Task{t}}))
			h.Do(other)
		},
		"drained": func(h *recipes.Host, t tasks.Task) {
			h.RollingUpdate(rolling(recipes.Rolling{After: []tasks.Task{other}}))
			h.Do(t)
		},
	}
}

// expectStop runs a role with a script that "set -e" must end between its two lines.
func expectStop(t *testing.T, role func(h *recipes.Host, s sh.Script, path string)) {
	t.Parallel()
	l := newLab(t, "a")
	began, wentOn := l.path("a", "began"), l.path("a", "went on")
	s := "set -e; " + sh.Cmd("touch", began) + "; false; " + sh.Cmd("touch", wentOn)
	_, _, err := l.recorded(false, everywhere(func(h *recipes.Host) { role(h, s, l.path("a", "file")) }))
	_, notBegun := os.Stat(began)
	_, stopped := os.Stat(wentOn)
	if notBegun != nil || stopped == nil {
		t.Errorf("began: %v, went on: %v; error: %v", notBegun == nil, stopped == nil, err)
	}
}

func TestSetEEndsTheScriptOfATask(t *testing.T) {
	t.Parallel()
	for task := range withScript("", "") {
		for place, add := range places() {
			t.Run(task+", "+place, func(t *testing.T) {
				expectStop(t, func(h *recipes.Host, s sh.Script, path string) { add(h, withScript(s, path)[task]) })
			})
		}
	}
}

func TestSetEEndsAnyOtherScript(t *testing.T) {
	t.Parallel()
	other := command.Run{Name: "other", Script: "true"}
	for name, role := range map[string]func(*recipes.Host, sh.Script, string){
		"handler": func(h *recipes.Host, s sh.Script, _ string) {
			h.DoThen(other, h.Handler("h", command.Action{Script: s}))
		},
		"rolling handler": func(h *recipes.Host, s sh.Script, _ string) {
			hd := h.Handler("h", command.Action{Script: s})
			hd.Rolling = &recipes.Rolling{Name: "update", After: []tasks.Task{command.Run{Name: "after", Script: "true"}}}
			h.DoThen(other, hd)
		},
		"probe after a change": func(h *recipes.Host, s sh.Script, path string) { h.Do(ownProbe{path, s}) },
		"rank": func(h *recipes.Host, s sh.Script, _ string) {
			h.RollingUpdate(&recipes.Rolling{Name: "update", Rank: s})
			h.Do(other)
		},
		"fact": func(h *recipes.Host, s sh.Script, _ string) {
			facts.Fact[string]{Name: "f", Probe: s, Parse: func(got string) (string, error) { return got, nil }}.Of(h)
		},
		"reboot": func(h *recipes.Host, s sh.Script, _ string) {
			h.Do(command.Read{Name: "only its probe", Script: reboot.Host{When: s}.Probe()})
		},
		"only": func(h *recipes.Host, s sh.Script, _ string) {
			h.Do(guard.Guarded{Guard: guard.Guard{Name: "g", Undo: "true", Within: time.Second}, Only: s + "; exit 1"})
		},
	} {
		t.Run(name, func(t *testing.T) { expectStop(t, role) })
	}
}

// ownProbe is a task of a user that creates a file, and whose probe has a script once that exists.
type ownProbe struct {
	Path string
	Then sh.Script
}

func (ownProbe) String() string { return "own probe" }

func (t ownProbe) Probe() sh.Script {
	return sh.Cmd("test", "-e", t.Path) + " || exit 0\n" + t.Then + "\necho present"
}

func (t ownProbe) Plan(got string) (c tasks.Change, _ error) {
	c.Differ("path", got, "present\n", sh.Cmd("touch", t.Path))
	return c, nil
}
