package prune_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
)

// seeder adds work that writes the file seed.
type seeder struct {
	add func(*lab, *recipes.Host)

	hidesPath bool // unless it runs
}

type seedValues struct {
	vars.Flat
	Seed string
}

var seeders = map[string]seeder{
	"a task": {add: func(l *lab, h *recipes.Host) { h.Task(l.content("seed")) }},
	"a call": {add: func(l *lab, h *recipes.Host) { playbook.Call(h, "copy", l.copying("seed")) }},
	"a task in YAML": {add: func(l *lab, h *recipes.Host) {
		playbook.Task(h, `copy: {content: x, dest: "{{ seed }}"}`, &seedValues{Seed: filepath.Join(l.root, "seed")})
	}},
	"a handler in YAML": {add: func(l *lab, h *recipes.Host) {
		write := playbook.Handler(h, `{name: write, copy: {content: x, dest: "{{ seed }}"}}`, &seedValues{Seed: filepath.Join(l.root, "seed")})
		h.Task(command.Run{Name: "run", Script: "true"}).Notify(write)
	}},
	"a loop in YAML": {hidesPath: true, add: func(_ *lab, h *recipes.Host) {
		playbook.Task(h, `{copy: {content: x, dest: "{{ item }}"}, loop: ["{{ r }}/seed"]}`)
	}},
	"a deferred task": {hidesPath: true, add: func(l *lab, h *recipes.Host) { h.Task(l.deferred(h, "seed", ".")) }},
}

// seedPlace adds a stage with a role that a plain run does not reach on the host a.
type seedPlace func(p *recipes.Play, role recipes.RoleFunc)

var neverPlaces = map[string]seedPlace{
	"a role": func(p *recipes.Play, role recipes.RoleFunc) {
		p.Stage("seed", p.Inventory.Hosts(), roleOf(func(h *recipes.Host) { read(h) }), recipes.Tagged(role, recipes.Never, "init"))
	},
	"a block": func(p *recipes.Play, role recipes.RoleFunc) {
		p.Stage("seed", p.Inventory.Hosts(), recipes.Tagged(roleOf(func(h *recipes.Host) { h.Try(role) }), recipes.Never, "init"))
	},
	"a stage": func(p *recipes.Play, role recipes.RoleFunc) {
		p.Stage("seed", p.Inventory.Hosts(), role).Tags = []string{recipes.Never, "init"}
	},
}

// filesAnd returns a recipe that writes some files, and then has what the function adds. That may be nil.
func (l *lab) filesAnd(more func(*recipes.Play), files ...string) recipes.Recipe {
	return building(func(p *recipes.Play) error {
		p.Stage("files", p.Inventory.Hosts()[:1], roleOf(func(h *recipes.Host) {
			for _, name := range append([]string{"kept"}, files...) {
				h.Do(l.content(name))
			}
		}))
		if more != nil {
			more(p)
		}
		return nil
	})
}

func (s seeder) in(l *lab, place seedPlace) func(*recipes.Play) {
	return func(p *recipes.Play) { place(p, roleOf(func(h *recipes.Host) { s.add(l, h) })) }
}

// prunes returns what a prune removes once the task of the file dropped is gone.
func (s seeder) prunes() string {
	if s.hidesPath {
		return ""
	}
	return "dropped"
}

func initializes(s *settings) { s.Filter.Tags = []string{"init"} }

func (l *lab) requireSeed() {
	l.Helper()
	if l.tree()["seed"] == "" {
		l.Fatal("no apply has written the file")
	}
}

func TestWorkThatIsTaggedNeverKeepsItsFiles(t *testing.T) {
	run := func(name string, s seeder, place seedPlace) {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.recipe = l.filesAnd(s.in(l, place), "dropped")
			l.apply()
			l.apply(initializes)
			l.requireSeed()
			l.expect("listed", l.listed(), "")
			l.recipe = l.filesAnd(s.in(l, place))
			l.expect("pruned", l.pruned(), s.prunes())
		})
	}
	places := soak.Entries(t, 1, neverPlaces)
	for kind, s := range seeders {
		for name, place := range places {
			run(kind+" in "+name, s, place)
		}
	}
	plain := func(p *recipes.Play, role recipes.RoleFunc) { p.Stage("seed", p.Inventory.Hosts(), role) }
	run("a task", seeder{add: func(l *lab, h *recipes.Host) { h.Task(l.content("seed")).Tags(recipes.Never, "init") }}, plain)
	run("a tag in YAML", seeder{add: func(l *lab, h *recipes.Host) {
		playbook.Task(h, fmt.Sprintf("{copy: %s, tags: [never, init]}", l.copying("seed")))
	}}, plain)
	run("a function of After", seeder{hidesPath: true, add: func(l *lab, h *recipes.Host) {
		after(h, read(h), func(h *recipes.Host) { h.Do(l.content("seed")) })
	}}, neverPlaces["a stage"])
	run("a step before a rolling handler", seeder{add: func(l *lab, h *recipes.Host) {
		restart := h.Handler("restart", command.Action{Script: "true"})
		restart.Rolling = &recipes.Rolling{Name: "restarts", Before: []tasks.Task{l.content("seed")}}
		h.Task(command.Run{Name: "run", Script: "true"}).Notify(restart)
	}}, neverPlaces["a role"])
}

func TestFileIsPrunedOnceItsTaskWithTheTagNeverIsGone(t *testing.T) {
	l := newLab(t)
	l.recipe = l.filesAnd(seeders["a task"].in(l, neverPlaces["a role"]))
	l.apply(initializes)
	l.expect("pruned with the task", l.pruned(), "")
	l.recipe = l.filesAnd(nil)
	l.expect("pruned without it", l.pruned(), "seed")
}

func TestTaskThatMovesIntoUnreachedWorkKeepsItsFile(t *testing.T) {
	inBlock := func(add func(recipes.Block, recipes.RoleFunc) recipes.Block) seedPlace {
		return func(p *recipes.Play, role recipes.RoleFunc) {
			p.Stage("seed", p.Inventory.Hosts(), roleOf(func(h *recipes.Host) {
				add(h.Try(roleOf(func(h *recipes.Host) { read(h) })), role)
			}))
		}
	}
	places := map[string]seedPlace{
		"a stage with the tag never": neverPlaces["a stage"],
		"a rescue":                   inBlock(recipes.Block.Rescue),
		"a rollback":                 inBlock(recipes.Block.Rollback),
	}
	run := func(name string, s seeder, place seedPlace) {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.recipe = l.filesAnd(nil, "seed", "dropped")
			l.apply()
			l.recipe = l.filesAnd(s.in(l, place))
			l.expect("pruned", l.pruned(), s.prunes())
		})
	}
	for name, place := range soak.Entries(t, 1, places) {
		for kind, s := range seeders {
			run(kind+" in "+name, s, place)
		}
		run("an Ansible role in "+name, seeder{add: func(l *lab, h *recipes.Host) {
			l.write("roles/seed/tasks/main.yml", expand("- FILE(seed)"))
			role := playbook.Role{Name: "seed", Dir: l.project}.In(program.PlayOf(h))
			h.AddError(role.On(h))
		}}, place)
	}
	run("a call whose condition is not met", seeder{add: func(l *lab, h *recipes.Host) {
		cause := read(h)
		playbook.Call(h, "copy", l.copying("seed")).IfChanged(cause)
	}}, func(p *recipes.Play, role recipes.RoleFunc) { p.Stage("seed", p.Inventory.Hosts(), role) })
}

func TestTaskThatMovesIntoAStageThatRunsOnceKeepsItsFileOnAStandby(t *testing.T) {
	l := newLab(t)
	l.hosts("a", "b hrun_state="+l.state+"-b")
	l.recipe = l.filesAnd(nil, "seed", "dropped")
	l.apply()
	l.recipe = l.filesAnd(func(p *recipes.Play) {
		hosts := p.Inventory.Hosts()
		p.StageOnce("seed", append(hosts[1:2:2], hosts[0]), roleOf(func(h *recipes.Host) {
			names := map[string]string{"a": "seed", "b": "other"} // both hosts have the same directory
			playbook.Call(h, "copy", l.copying(names[h.Name]))
		}))
	})
	l.expect("pruned", l.pruned(), "dropped")
}

func TestUnreachedYAMLKeepsAFileThatItMayName(t *testing.T) {
	const prunesOthers, keepsAll = "dropped", ""
	for yaml, want := range map[string]string{
		`{file: {state: link, src: "{{ r }}/seed", dest: "{{ r }}/current"}}`:                                      prunesOthers,
		`{copy: {remote_src: true, src: "{{ r }}/seed", dest: "{{ r }}/copy"}}`:                                    prunesOthers,
		`{sysctl: {name: vm.x, value: "1", sysctl_file: "{{ r }}/seed"}}`:                                          prunesOthers,
		`{block: [{command: "cat {{ r }}/seed"}, {file: {path: "{{ item }}", state: absent}, loop: [/x]}]}`:        prunesOthers,
		`{file: {state: link, src: "{{ item }}", dest: "{{ r }}/current"}, loop: ["{{ r }}/seed"]}`:                keepsAll,
		`{lineinfile: {line: x, name: "{{ item }}"}, loop: ["{{ r }}/seed"]}`:                                      keepsAll,
		`{copy: {content: x, dest: "{{ item.path | default('/none') }}"}, loop: [{path: "{{ r }}/seed"}]}`:         keepsAll,
		`{block: [{set_fact: {leaf: seed}}, {copy: {content: x, dest: "{{ r }}/{{ leaf | default('other') }}"}}]}`: keepsAll,
	} {
		t.Run("", func(t *testing.T) {
			l := newLab(t)
			l.recipe = l.filesAnd(nil, "seed", "dropped")
			l.apply()
			s := seeder{add: func(_ *lab, h *recipes.Host) { playbook.Task(h, yaml) }}
			l.recipe = l.filesAnd(s.in(l, neverPlaces["a stage"]))
			l.expect(yaml, l.pruned(), want)
		})
	}
}

type brokenTask struct{ tasks.Task }

func (brokenTask) String() string { return "broken" }

func TestOmittedTaskThatPanicsKeepsAllFiles(t *testing.T) {
	l := newLab(t)
	l.recipe = l.filesAnd(nil, "dropped")
	l.apply()
	s := seeder{add: func(_ *lab, h *recipes.Host) { h.Task(brokenTask{}) }}
	l.recipe = l.filesAnd(s.in(l, neverPlaces["a stage"]))
	l.expect("pruned", l.pruned(), "")
}
