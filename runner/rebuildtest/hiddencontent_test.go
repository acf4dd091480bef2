package rebuildtest_test

import (
	"crypto/rand"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/template"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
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

// templateTask keeps its content behind the lock of another package.
type templateTask struct {
	Path string
	Body *template.Template
}

func (t templateTask) content() file.Content {
	return file.Content{Path: t.Path, Body: t.Body.Lookup("part").Root.String()}
}

func (t templateTask) String() string                        { return "template" }
func (t templateTask) Probe() sh.Script                      { return t.content().Probe() }
func (t templateTask) Plan(got string) (tasks.Change, error) { return t.content().Plan(got) }

// lazyScript is a command that keeps its script in a function.
type lazyScript func() command.Run

func (t lazyScript) String() string                        { return "lazy" }
func (t lazyScript) Probe() sh.Script                      { return t().Probe() }
func (t lazyScript) Plan(got string) (tasks.Change, error) { return t().Plan(got) }

func deferring(h *recipes.Host, t tasks.Task) tasks.Task {
	resolve := func([]recipes.Answer) (recipes.Resolved, error) { return recipes.Resolved{Task: t}, nil }
	return recipes.Deferred{Name: "deferred", From: []inventory.Host{h.Host}, Source: "true", Make: resolve}
}

type lazyAction func() sh.Script

func (a lazyAction) Do() sh.Script   { return a() }
func (a lazyAction) Paid() sh.Script { return "" }

// hiddenContents are the ways to write a file that the fields of a stage's tasks do not show.
func hiddenContents() map[string]func(*recipes.Host, file.Content) {
	trigger := command.Run{Name: "trigger", Script: "true"}
	script := func(c file.Content) sh.Script { return sh.Cmd("printf", c.Body) + " >" + sh.Word(c.Path) }
	roll := func(h *recipes.Host, r recipes.Rolling) {
		r.Name = "update"
		h.RollingUpdate(&r)
		h.Do(trigger)
	}
	return map[string]func(*recipes.Host, file.Content){
		"a task with a function": func(h *recipes.Host, c file.Content) { h.Do(lazyTask(func() file.Content { return c })) },
		"a task with a lock":     func(h *recipes.Host, c file.Content) { h.Do(&lockedTask{content: c}) },
		"a task with a template": func(h *recipes.Host, c file.Content) {
			set := template.New("set")
			template.Must(set.New("part").Parse(c.Body))
			h.Do(templateTask{c.Path, set})
		},
		"such a task in After": func(h *recipes.Host, c file.Content) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Do(&lockedTask{content: c})
				return nil
			})
		},
		"after a skipped step": func(h *recipes.Host, c file.Content) {
			cause := h.Task(command.Read{Name: "cause", Script: "true"})
			h.After(h.Task(trigger).IfChanged(cause), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(c)
				return nil
			})
		},
		"such a task in a gate": func(h *recipes.Host, c file.Content) {
			roll(h, recipes.Rolling{Gate: []tasks.Task{&lockedTask{content: c}}})
		},
		"a deferred gate": func(h *recipes.Host, c file.Content) { roll(h, recipes.Rolling{Gate: []tasks.Task{deferring(h, c)}}) },
		"a rank":          func(h *recipes.Host, c file.Content) { roll(h, recipes.Rolling{Rank: script(c) + "; echo 1"}) },
		"a deferred task around a handler": func(h *recipes.Host, c file.Content) {
			restart := h.Handler("restart", command.Action{Script: "true"})
			restart.Rolling = &recipes.Rolling{Name: "update", After: []tasks.Task{deferring(h, c)}}
			h.DoThen(trigger, restart)
		},
		"a deferred task put into Work": func(h *recipes.Host, c file.Content) { h.Work = append(h.Work, recipes.Work{Task: deferring(h, c)}) },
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

func TestHiddenRandomValueOfTwoBuildsIsReported(t *testing.T) {
	plain := func(h *recipes.Host, c file.Content) { h.Do(c) }
	for name, write := range hiddenContents() {
		for _, hiddenFirst := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s comes first %t", name, hiddenFirst), func(t *testing.T) {
				t.Parallel()
				first, second := plain, write
				if hiddenFirst {
					first, second = write, plain
				}
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					value := rand.Text()
					p.AddError(a.onWeb(p, func(h *recipes.Host) { first(h, file.Content{Path: a.dir + "/out/a", Body: value}) }))
					if _, known := ask(p, "one"); !known {
						return nil
					}
					return a.onWeb(p, func(h *recipes.Host) { second(h, file.Content{Path: a.dir + "/out/b", Body: value}) })
				})
				result, err := a.client.Apply(t.Context(), a)
				stops := strings.Contains(fmt.Sprint(err), "would use the new ones") && a.lacks("out/b")
				warns := strings.Contains(fmt.Sprint(result.Warnings), "cannot tell whether this task uses them")
				if !stops && (hiddenFirst || !warns) {
					t.Errorf("warnings: %q; error: %v", result.Warnings, err)
				}
			})
		}
	}
}

// hiddenScripts are the ways to add commands that have the same fields.
func hiddenScripts() map[string]func(*recipes.Host, command.Run) recipes.Step {
	return map[string]func(*recipes.Host, command.Run) recipes.Step{
		"deferred": func(h *recipes.Host, c command.Run) recipes.Step { return h.Task(deferring(h, c)) },
		"lazy": func(h *recipes.Host, c command.Run) recipes.Step {
			return h.Task(lazyScript(func() command.Run { return c }))
		},
	}
}

func TestHiddenScriptsInAnotherOrderGetTheirResults(t *testing.T) {
	t.Parallel()
	for name, add := range hiddenScripts() {
		for period := range 3 { // the builds that run the scripts and that use their results differ for at least one
			builds := 0
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				builds++
				users, steps := []string{"ann", "bob"}, map[string]recipes.Step{}
				if builds%(period+2) == 0 {
					slices.Reverse(users)
				}
				p.AddError(a.onWeb(p, func(h *recipes.Host) {
					for _, user := range users {
						steps[user] = add(h, command.Run{Name: "print", Script: sh.Cmd("printf", user)})
					}
				}))
				ann, known := p.Result(steps["ann"])
				if !known {
					return nil
				}
				return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/ann", Body: ann.Stdout}) })
			})
			_, err := a.client.Apply(t.Context(), a)
			if got := a.read("out/ann"); err != nil || got != "ann" {
				t.Errorf("%s, period %d: the host has %q; error: %v", name, period, got, err)
			}
		}
	}
}

func TestHiddenScriptsWithTheSameCauseWarn(t *testing.T) {
	t.Parallel()
	for name, add := range hiddenScripts() {
		for _, causes := range [][]string{{"release", "release"}, {"ann", "bob"}} {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				return a.onWeb(p, func(h *recipes.Host) {
					for i, path := range causes {
						cause := h.Task(file.Content{Path: a.dir + "/out/" + path})
						add(h, command.Run{Name: "migrate", Script: sh.Cmd("echo", fmt.Sprint(i))}).IfChanged(cause)
					}
				})
			})
			result, err := a.client.Check(t.Context(), a)
			warns := strings.Contains(fmt.Sprint(result.Warnings), "give each its own name")
			if err != nil || warns != (causes[0] == causes[1]) {
				t.Errorf("%s, %q: warnings: %q; error: %v", name, causes, result.Warnings, err)
			}
		}
	}
}

// loggedTask has all of its content in plain fields.
type loggedTask struct {
	tasks.Task
	Log    *slog.Logger
	Notify func()
}

func TestLateTaskOfAnEarlierStageLetsAfterGetANewFile(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			facts.Use(h, facts.Architecture(), h.Host, "use", func(facts.Machine) (tasks.Task, error) {
				return command.Read{Name: "use", Script: "true"}, nil
			})
		}))
		a.locally(p, "change", loggedTask{Task: a.run("printf new >dist/app"), Notify: func() {}})
		text := a.read("dist/app")
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(h.Task(command.Read{Name: "ask", Script: "printf yes"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "yes" {
					h.Do(file.Content{Path: a.dir + "/out/app", Body: text})
				}
				return nil
			})
		})
	})
	a.write("dist/app", "old")
	_, err := a.client.Apply(t.Context(), a)
	if got := a.read("out/app"); err != nil || got != "new" {
		t.Errorf("the host has %q; error: %v", got, err)
	}
}

func TestLoggerHidesNoContent(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(p.On("web", adding(file.Content{Path: a.dir + "/out/id", Body: rand.Text()})))
		if _, known := ask(p, "one"); !known {
			return nil
		}
		return p.On("web", adding(loggedTask{Task: file.Content{Path: a.dir + "/out/app"}, Log: slog.Default()}))
	})
	result, err := a.client.Apply(t.Context(), a)
	if err != nil || len(result.Warnings) > 0 {
		t.Errorf("warnings: %q; error: %v", result.Warnings, err)
	}
}

func TestHandlerInYAMLGetsANewValueThroughAnInventoryVariable(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "change", a.run("printf new >dist/app"))
		body := a.read("dist/app")
		return a.onWeb(p, func(h *recipes.Host) {
			const yaml = "{name: write, copy: {content: '{{ banner }}', dest: '{{ path }}'}}"
			write := playbook.Handler(h, yaml, vars.Named("body", body), vars.Named("path", a.dir+"/out/app"))
			h.DoThen(command.Run{Name: "trigger", Script: "true"}, write)
		})
	})
	a.client = runner.New(clientHosts(t, "control", `web banner="{{ body }}"`), runner.Options{})
	a.write("dist/app", "old")
	_, err := a.client.Apply(t.Context(), a)
	if got := a.read("out/app"); err != nil || got != "new" {
		t.Errorf("the host has %q; error: %v", got, err)
	}
}

func TestHandlerInYAMLGetsANewValueThroughAnIncludedVariable(t *testing.T) {
	t.Parallel()
	for _, inAfter := range []bool{false, true} {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			a.locally(p, "change", a.run("printf new >dist/app"))
			body := a.read("dist/app")
			return a.onWeb(p, func(h *recipes.Host) {
				const yaml = "{name: write, copy: {content: '{{ banner }}', dest: '{{ path }}'}}"
				write := playbook.Handler(h, yaml, vars.Named("body", body), vars.Named("path", a.dir+"/out/app"))
				include := func(h *recipes.Host, _ recipes.Result) error {
					playbook.Task(h, "include_vars: '{{ file }}'", vars.Named("file", a.dir+"/dist/vars.yml"))
					return nil
				}
				if inAfter {
					h.After(recipes.Step{}, include)
				} else {
					h.AddError(include(h, recipes.Result{}))
				}
				h.DoThen(command.Run{Name: "trigger", Script: "true"}, write)
			})
		})
		a.write("dist/vars.yml", "banner: '{{ body }}'")
		a.write("dist/app", "old")
		_, err := a.client.Apply(t.Context(), a)
		if got := a.read("out/app"); err != nil || got != "new" {
			t.Errorf("in After: %t; the host has %q; error: %v", inAfter, got, err)
		}
	}
}

func TestOldValueThatAHandlerInYAMLDoesNotUseStands(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		old := a.read("dist/app")
		return a.onWeb(p, func(h *recipes.Host) {
			const yaml = "{name: write, copy: {content: fixed, dest: '{{ path }}'}}"
			write := playbook.Handler(h, yaml, vars.Named("unused", old), vars.Named("path", a.dir+"/out/app"))
			h.Task(a.run("printf new >dist/app")).On(recipes.ControlNode(p.Inventory)).Notify(write)
		})
	})
	a.write("dist/app", "old")
	_, err := a.client.Apply(t.Context(), a)
	if got := a.read("out/app"); err != nil || got != "fixed" {
		t.Errorf("the host has %q; error: %v", got, err)
	}
}
