package runner_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// lazyTask keeps its content in a function.
type lazyTask func() file.Content

func (t lazyTask) String() string                        { return "lazy" }
func (t lazyTask) Probe() sh.Script                      { return t().Probe() }
func (t lazyTask) Plan(got string) (tasks.Change, error) { return t().Plan(got) }

// lockedTask keeps its content behind a lock.
type lockedTask struct {
	mu      sync.Mutex
	content file.Content
}

func (t *lockedTask) get() file.Content {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.content
}

func (t *lockedTask) String() string                        { return "locked" }
func (t *lockedTask) Probe() sh.Script                      { return t.get().Probe() }
func (t *lockedTask) Plan(got string) (tasks.Change, error) { return t.get().Plan(got) }

type lazyAction func() sh.Script

func (a lazyAction) Do() sh.Script   { return a() }
func (a lazyAction) Paid() sh.Script { return "" }

// hiddenContents are the ways to write a file that the fields of a stage's tasks do not show.
func hiddenContents() map[string]func(*recipes.Host, file.Content) {
	trigger := command.Run{Name: "trigger", Script: "true"}
	script := func(c file.Content) sh.Script { return sh.Cmd("printf", c.Body) + " >" + sh.Word(c.Path) }
	deferred := func(h *recipes.Host, c file.Content) tasks.Task {
		resolve := func([]recipes.Answer) (recipes.Resolved, error) { return recipes.Resolved{Task: c}, nil }
		return recipes.Deferred{Name: "deferred", From: []inventory.Host{h.Host}, Source: "true", Make: resolve}
	}
	roll := func(h *recipes.Host, r recipes.Rolling) {
		r.Name = "update"
		h.RollingUpdate(&r)
		h.Do(trigger)
	}
	return map[string]func(*recipes.Host, file.Content){
		"a task with a function": func(h *recipes.Host, c file.Content) { h.Do(lazyTask(func() file.Content { return c })) },
		"a task with a lock":     func(h *recipes.Host, c file.Content) { h.Do(&lockedTask{content: c}) },
		"such a task in After": func(h *recipes.Host, c file.Content) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Do(&lockedTask{content: c})
				return nil
			})
		},
		"such a task in a gate": func(h *recipes.Host, c file.Content) {
			roll(h, recipes.Rolling{Gate: []tasks.Task{&lockedTask{content: c}}})
		},
		"a deferred gate": func(h *recipes.Host, c file.Content) { roll(h, recipes.Rolling{Gate: []tasks.Task{deferred(h, c)}}) },
		"a rank":          func(h *recipes.Host, c file.Content) { roll(h, recipes.Rolling{Rank: script(c) + "; echo 1"}) },
		"a deferred task around a handler": func(h *recipes.Host, c file.Content) {
			restart := h.Handler("restart", command.Action{Script: "true"})
			restart.Rolling = &recipes.Rolling{Name: "update", After: []tasks.Task{deferred(h, c)}}
			h.DoThen(trigger, restart)
		},
		"a deferred task put into Work": func(h *recipes.Host, c file.Content) { h.Work = append(h.Work, recipes.Work{Task: deferred(h, c)}) },
		"a fact's parser": func(h *recipes.Host, c file.Content) {
			fact := facts.Fact[file.Content]{Name: "content", Probe: "true", Parse: func(string) (file.Content, error) { return c, nil }}
			facts.Use(h, fact, h.Host, "use", func(c file.Content) (tasks.Task, error) { return c, nil })
		},
		"an action with a function": func(h *recipes.Host, c file.Content) {
			h.DoThen(trigger, h.Handler("write", lazyAction(func() sh.Script { return script(c) })))
		},
		"the values of a handler in YAML": func(h *recipes.Host, c file.Content) {
			const yaml = "{name: write, copy: {content: '{{ body }}', dest: '{{ path }}'}}"
			h.DoThen(trigger, playbook.Handler(h, yaml, vars.Named("body", c.Body), vars.Named("path", c.Path)))
		},
	}
}

func TestHiddenContentIsNewOrTheRunFails(t *testing.T) {
	for name, write := range hiddenContents() {
		for _, sameStage := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s in the same stage %t", name, sameStage), func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					change := a.run("printf new >dist/app")
					if !sameStage {
						a.locally(p, "change", change)
					}
					content := file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}
					return a.onWeb(p, func(h *recipes.Host) {
						if sameStage {
							h.Task(change).On(recipes.ControlNode(p.Inventory))
						}
						write(h, content)
					})
				})
				a.write("dist/app", "old")
				_, err := a.client.Apply(t.Context(), a)
				if err != nil && strings.Contains(err.Error(), "is out of date") {
					_, err = a.client.Apply(t.Context(), a)
				}
				if got := a.read("out/app"); err != nil || got != "new" {
					t.Errorf("the host has %q; error: %v", got, err)
				}
			})
		}
	}
}

func TestHiddenContentOfAnUnchangedFileStands(t *testing.T) {
	for name, write := range hiddenContents() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.locally(p, "change", a.run("printf new >dist/other"))
				content := file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}
				return a.onWeb(p, func(h *recipes.Host) { write(h, content) })
			})
			a.write("dist/app", "same")
			result, err := a.client.Apply(t.Context(), a)
			if got := a.read("out/app"); err != nil || len(result.Warnings) > 0 || got != "same" {
				t.Errorf("the host has %q; warnings: %q; error: %v", got, result.Warnings, err)
			}
		})
	}
}
