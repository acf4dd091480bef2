package prune_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type building func(*recipes.Play) error

func (b building) Build(p *recipes.Play) error { return b(p) }

func roleOf(add func(*recipes.Host)) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		add(h)
		return nil
	}
}

func (l *lab) content(name string) tasks.Task {
	return file.Content{Path: filepath.Join(l.root, name), Body: "x", Mode: 0o644}
}

func (l *lab) copying(name string) string {
	return fmt.Sprintf("{content: x, dest: %q}", filepath.Join(l.root, name))
}

// deferred returns a task that writes a file, and that cannot be built while the machine lacks the file source.
func (l *lab) deferred(h *recipes.Host, name, source string) tasks.Task {
	return recipes.Deferred{
		Name: "deferred " + name, From: []inventory.Host{h.Host}, Source: sh.Cmd("ls", filepath.Join(l.root, source)),
		Make: func(a []recipes.Answer) (recipes.Resolved, error) {
			return recipes.Resolved{Task: l.content(name)}, a[0].Err
		},
	}
}

// unknown adds a step whose result no check knows.
func unknown(h *recipes.Host) recipes.Step { return playbook.Call(h, "command", "echo") }

func after(h *recipes.Host, s recipes.Step, add func(*recipes.Host)) {
	h.After(s, func(h *recipes.Host, _ recipes.Result) error {
		add(h)
		return nil
	})
}

// Each case adds its work in a place that the first apply reaches, and that the check after it does not.
func TestUnseenWorkKeepsItsFiles(t *testing.T) {
	type work = func(*recipes.Host)
	failsOnce := func(l *lab, mayFail bool) recipes.RoleFunc {
		return roleOf(func(h *recipes.Host) {
			if mayFail {
				unknown(h)
			}
			once := filepath.Join(l.project, "once")
			playbook.Call(h, "shell", fmt.Sprintf("{cmd: 'touch %s; false', creates: %[1]q}", once))
		})
	}
	places := map[string]func(*lab, *recipes.Host, work){
		"after a call": func(_ *lab, h *recipes.Host, add work) { after(h, unknown(h), add) },
		"after a task in YAML": func(_ *lab, h *recipes.Host, add work) {
			after(h, playbook.Task(h, "command: echo"), add)
		},
		"after a command": func(_ *lab, h *recipes.Host, add work) {
			after(h, h.Task(command.Run{Name: "run", Script: "true"}), add)
		},
		"in a nested After": func(l *lab, h *recipes.Host, add work) {
			after(h, h.Task(l.content("first")), func(h *recipes.Host) { after(h, unknown(h), add) })
		},
		"in a rescue":         func(l *lab, h *recipes.Host, add work) { h.Try(failsOnce(l, false)).Rescue(roleOf(add)) },
		"in a waiting rescue": func(l *lab, h *recipes.Host, add work) { h.Try(failsOnce(l, true)).Rescue(roleOf(add)) },
		"in an After of a rescue": func(l *lab, h *recipes.Host, add work) {
			h.Try(failsOnce(l, false)).Rescue(roleOf(func(h *recipes.Host) { after(h, h.Task(l.content("first")), add) }))
		},
	}
	kinds := map[string]func(*lab, *recipes.Host) recipes.Step{
		"a task":          func(l *lab, h *recipes.Host) recipes.Step { return h.Task(l.content("kept")) },
		"a call":          func(l *lab, h *recipes.Host) recipes.Step { return playbook.Call(h, "copy", l.copying("kept")) },
		"a task in YAML":  func(l *lab, h *recipes.Host) recipes.Step { return playbook.Task(h, "copy: "+l.copying("kept")) },
		"a deferred task": func(l *lab, h *recipes.Host) recipes.Step { return h.Task(l.deferred(h, "kept", ".")) },
	}
	run := func(name string, of func(*lab) recipes.Recipe) {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.recipe = of(l)
			l.apply()
			l.must(os.RemoveAll(l.root + "/source"))
			if l.tree()["kept"] == "" {
				t.Fatal("the first apply has not reached the work")
			}
			l.expect("listed", l.listed(), "")
			l.expect("pruned", l.pruned(), "")
		})
	}
	inRole := func(name string, add func(*lab, *recipes.Host)) {
		run(name, func(l *lab) recipes.Recipe { return recipe(func(h *recipes.Host) { add(l, h) }) })
	}
	places = soak.Entries(t, 3, places)
	for kind, add := range kinds {
		for place, put := range places {
			inRole(kind+" "+place, func(l *lab, h *recipes.Host) { put(l, h, func(h *recipes.Host) { add(l, h) }) })
		}
		inRole(kind+" whose condition is not met", func(l *lab, h *recipes.Host) {
			first := h.Task(l.content("first"))
			add(l, h).IfChanged(first)
		})
		inRole(kind+" whose condition is unknown", func(l *lab, h *recipes.Host) {
			first := unknown(h)
			add(l, h).IfChanged(first)
		})
		run(kind+" in a stage that needs a result", func(l *lab) recipes.Recipe {
			return l.afterResult(func(h *recipes.Host) { add(l, h) })
		})
	}
	inRole("a deferred task that waits", func(l *lab, h *recipes.Host) {
		h.Do(l.content("source"), l.deferred(h, "kept", "source"))
	})
	inRole("a handler in YAML", func(l *lab, h *recipes.Host) {
		h.Task(l.content("first")).Notify(playbook.Handler(h, "{name: write, copy: "+l.copying("kept")+"}"))
	})
	inRole("a handler in YAML that may run", func(l *lab, h *recipes.Host) {
		write := playbook.Handler(h, "{name: write, copy: "+l.copying("kept")+"}")
		after(h, unknown(h), func(h *recipes.Host) { h.Task(l.content("first")).Notify(write) })
	})
	inRole("a handler in YAML that includes tasks", func(l *lab, h *recipes.Host) {
		l.write("write.yml", "- copy: "+l.copying("kept"))
		h.Task(l.content("first")).Notify(playbook.Handler(h, "{name: write, include_tasks: "+l.project+"/write.yml}"))
	})
	inRole("an include that waits", func(l *lab, h *recipes.Host) {
		l.write("write.yml", "- copy: "+l.copying("kept"))
		playbook.Task(h, "{command: echo write, register: o}")
		playbook.Task(h, "include_tasks: "+l.project+"/{{ o.stdout }}.yml")
	})
	for kind, add := range kinds {
		if kind == "a deferred task" { // a Go role cannot have one
			continue
		}
		run(kind+" after a call in a Go role", func(l *lab) recipes.Recipe {
			l.write("roles/app/app.go", "package app\n")
			l.options.GoRoles = map[string]func() recipes.Role{l.project + "/roles/app": func() recipes.Role {
				return roleOf(func(h *recipes.Host) { after(h, unknown(h), func(h *recipes.Host) { add(l, h) }) })
			}}
			l.tasks("include_role: {name: app}")
			return nil
		})
	}
}

// afterResult returns a recipe whose second stage no check reaches.
func (l *lab) afterResult(add func(*recipes.Host)) recipes.Recipe {
	return building(func(p *recipes.Play) error {
		var first recipes.Step
		p.Stage("first", p.Inventory.Hosts(), roleOf(func(h *recipes.Host) { first = unknown(h) }))
		if _, known := p.Result(first); known {
			p.Stage("second", p.Inventory.Hosts(), roleOf(add))
		}
		return nil
	})
}

func TestPickSparesTheFileOfAUsualResult(t *testing.T) {
	for name, source := range map[string]func(*recipes.Host) recipes.Step{
		"that waits": unknown,
		"that runs":  read,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			site := func(always, afterFailure []tasks.Task) recipes.Recipe {
				return recipe(func(h *recipes.Host) {
					h.Do(always...)
					h.After(source(h).IgnoreFailure(), func(h *recipes.Host, r recipes.Result) error {
						if r.Err != nil {
							h.Do(afterFailure...)
						}
						return nil
					})
				})
			}
			l.recipe = site([]tasks.Task{l.content("moved"), l.content("dropped")}, nil)
			l.apply()
			l.recipe = site(nil, []tasks.Task{l.content("moved")})
			l.apply()
			l.expectOnlyNamed("dropped", anAfter, prunes)
		})
	}
}

func read(h *recipes.Host) recipes.Step { return h.Task(command.Read{Name: "read", Script: "true"}) }

func TestLeftoverBesideUnseenWorkCanBePicked(t *testing.T) {
	for name, around := range map[string]func(*lab, func(*recipes.Host)) recipes.Recipe{
		"After": func(_ *lab, add func(*recipes.Host)) recipes.Recipe {
			return recipe(func(h *recipes.Host) { after(h, unknown(h), add) })
		},
		"Result": (*lab).afterResult,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.recipe = around(l, func(h *recipes.Host) { h.Do(l.content("kept"), l.content("dropped")) })
			l.apply()
			l.recipe = around(l, func(h *recipes.Host) { h.Do(l.content("kept")) })
			const why = " (its task may only have been left out)"
			l.expect("listed", l.listed(prunes), "dropped"+why+", kept"+why)
			l.expect("pruned", l.pruned(), "")
			before := l.tree()
			l.apply(consents, func(s *settings) { s.record.PrunePaths = []string{l.root} })
			l.expect("picked", missing(before, l.tree()), "dropped")
		})
	}
}
