package prune_test

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/fetch"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
)

// onPrimary adds a function that has some work only for a result that it never gets.
func onPrimary(h *recipes.Host, add func(*recipes.Host)) {
	h.After(read(h), func(h *recipes.Host, r recipes.Result) error {
		if r.Stdout == "primary" {
			add(h)
		}
		return nil
	})
}

// forRole returns the first of some tasks for an answer that the tests never give.
func forRole(role string, primary []tasks.Task) tasks.Task {
	if role == "primary" {
		return primary[0]
	}
	return recipes.Message{Name: "standby"}
}

func deferredForRole(h *recipes.Host, primary []tasks.Task) tasks.Task {
	return recipes.Deferred{Name: "by role", From: []inventory.Host{h.Host}, Source: "true", Make: func(a []recipes.Answer) (recipes.Resolved, error) {
		return recipes.Resolved{Task: forRole(a[0].Printed, primary)}, nil
	}}
}

// withoutSource makes hrun look for the source of this package in an empty directory.
func (l *lab) withoutSource() {
	_, source, _, _ := runtime.Caller(0)
	l.compiled = []program.CompiledRole{{Package: path.Dir(source), Dir: l.TempDir()}}
}

// expectOnlyNamed takes the only leftover, and a pattern for the function that keeps it.
func (l *lab) expectOnlyNamed(name, function string, change ...func(*settings)) {
	l.Helper()
	want := "^" + name + ` \(` + function + ` may manage it for another result\)$`
	listed := l.listed(change...)
	if !regexp.MustCompile(want).MatchString(listed) {
		l.Errorf("listed: got %q, want %s", listed, want)
	}
	before := l.tree()
	l.apply(append(change, prunes, consents)...)
	l.expect("pruned", missing(before, l.tree()), "")
	l.apply(append(change, consents, func(s *settings) { s.record.PrunePaths = []string{l.root} })...)
	l.expect("picked", missing(before, l.tree()), name)
}

const anAfter = `the function of After at prune/\w+_test.go:\d+`

// In each case, the code of the function is the same before and after the move.
func TestTaskThatMovesUnderAConditionKeepsItsFile(t *testing.T) {
	inList := func(_ *lab, h *recipes.Host, moved []tasks.Task) {
		h.After(read(h), func(h *recipes.Host, r recipes.Result) error {
			if r.Stdout == "primary" {
				h.Do(moved...)
			}
			return nil
		})
	}
	for name, c := range map[string]struct {
		add      func(l *lab, h *recipes.Host, moved []tasks.Task)
		function string
		prepare  func(*lab)
	}{
		"in a list":      {add: inList, function: anAfter},
		"without source": {add: inList, function: anAfter, prepare: (*lab).withoutSource},
		"in another package": {function: anAfter, add: func(l *lab, h *recipes.Host, moved []tasks.Task) {
			var roles []recipes.Role
			for range moved {
				roles = append(roles, fetch.File{From: h.Host, Path: l.project + "/hosts", To: l.root + "/moved"})
			}
			onPrimary(h, func(h *recipes.Host) {
				for _, role := range roles {
					h.AddError(role.On(h))
				}
			})
		}},
		"in a function that seems to add nothing": {function: anAfter, add: func(_ *lab, h *recipes.Host, moved []tasks.Task) {
			byRole := map[string]func(...tasks.Task){"primary": h.Do, "": func(...tasks.Task) {}}
			h.After(read(h), func(_ *recipes.Host, r recipes.Result) error {
				byRole[r.Stdout](moved...)
				return nil
			})
		}},
		"in Make": {function: "the deferred task by role", add: func(_ *lab, h *recipes.Host, moved []tasks.Task) {
			h.Do(deferredForRole(h, moved))
		}},
		"in a Make from a host outside the play": {function: "the deferred task by role", add: func(_ *lab, h *recipes.Host, moved []tasks.Task) {
			outside := &recipes.Host{Host: h.Host}
			outside.Do(deferredForRole(h, moved))
			h.Work = append(h.Work, outside.Work...)
		}},
		"in a Make around a rolling handler": {function: "the deferred task by role", add: func(_ *lab, h *recipes.Host, moved []tasks.Task) {
			restart := h.Handler("restart", command.Action{Script: "true"})
			restart.Rolling = &recipes.Rolling{Name: "restarts", Before: []tasks.Task{deferredForRole(h, moved)}}
			h.Task(command.Run{Name: "run", Script: "true"}).Notify(restart)
		}},
		"in a function of facts.Use": {function: "the deferred task by role", add: func(_ *lab, h *recipes.Host, moved []tasks.Task) {
			role := facts.Fact[string]{Name: "role", Probe: "true", Parse: func(s string) (string, error) { return s, nil }}
			facts.Use(h, role, h.Host, "by role", func(role string) (tasks.Task, error) { return forRole(role, moved), nil })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			if c.prepare != nil {
				c.prepare(l)
			}
			site := func(always, moved []tasks.Task) recipes.Recipe {
				return recipe(func(h *recipes.Host) {
					h.Do(always...)
					c.add(l, h, moved)
				})
			}
			task := []tasks.Task{l.content("moved")}
			l.recipe = site(task, nil)
			l.apply()
			l.recipe = site(nil, task)
			l.apply()
			l.expectOnlyNamed("moved", c.function)
		})
	}
}

func TestItemThatMovesFromALoopIntoAFunctionKeepsItsFile(t *testing.T) {
	l := newLab(t)
	l.recipe = recipe(func(h *recipes.Host) {
		playbook.Task(h, expand(`{FILE({{ item }}), loop: "{{ lookup('file', '`+l.project+`/names').split() }}"}`))
		onPrimary(h, func(h *recipes.Host) { h.Do(l.content("moved")) })
	})
	l.write("names", "kept moved")
	l.apply()
	l.write("names", "kept")
	l.expectOnlyNamed("moved", anAfter)
}

func TestFunctionOfAnotherHostMayDelegateTheTask(t *testing.T) {
	for name, limit := range map[string]string{"within the limit": "", "outside the limit": "a"} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.hosts("a", "b hrun_state="+l.state+"-b")
			delegates := func(p *recipes.Play) {
				hosts := p.Inventory.Hosts()
				p.Stage("other", hosts[1:], roleOf(func(h *recipes.Host) {
					onPrimary(h, func(h *recipes.Host) { h.Task(l.content("moved")).On(hosts[0]) })
				}))
			}
			l.recipe = l.filesAnd(nil, "moved")
			l.apply()
			l.recipe = l.filesAnd(delegates)
			l.expectOnlyNamed("moved", anAfter, func(s *settings) { s.Limit = limit })
		})
	}
}

func TestTaskThatMovesIntoAFunctionOfAGoRoleKeepsItsFile(t *testing.T) {
	l := newLab(t)
	l.write("roles/app/app.go", "package app\n")
	l.options.GoRoles = map[string]func() recipes.Role{l.project + "/roles/app": func() recipes.Role {
		return roleOf(func(h *recipes.Host) { onPrimary(h, func(h *recipes.Host) { h.Do(l.content("moved")) }) })
	}}
	l.tasks("{FILE(moved)}")
	l.apply()
	l.tasks("include_role: {name: app}")
	l.expectOnlyNamed("moved", anAfter)
}

func TestDeferredTaskOfHrunLetsAPruneGoOn(t *testing.T) {
	l := newLab(t)
	fetches := func(p *recipes.Play) {
		hosts := p.Inventory.Hosts()
		p.Stage("fetch", hosts, fetch.File{From: hosts[0], Path: l.project + "/hosts", To: l.root + "/copy", Public: true})
	}
	l.recipe = l.filesAnd(fetches, "dropped")
	l.apply()
	l.recipe = l.filesAnd(fetches)
	l.expect("pruned", l.pruned(), "dropped")
}

func TestFileIsPrunedOnceTheLastFunctionIsGone(t *testing.T) {
	l := newLab(t)
	l.recipe = recipe(func(h *recipes.Host) {
		h.Do(l.content("kept"), l.content("dropped"))
		onPrimary(h, func(*recipes.Host) {})
	})
	l.apply()
	l.recipe = recipe(func(h *recipes.Host) { h.Do(l.content("kept")) })
	l.expect("pruned", l.pruned(), "dropped")
}

// Earlier releases have stored the digests of the functions of After with each claim.
func TestClaimsWithBranches(t *testing.T) {
	l := newLab(t)
	l.recipe = recipe(func(h *recipes.Host) {
		h.Do(l.content("kept"), l.content("dropped"))
		after(h, read(h), func(h *recipes.Host) { h.Do(l.content("late")) })
	})
	l.apply()
	sample, err := os.ReadFile(filepath.Join("testdata", "claims-1-branches.txt"))
	l.must(err)
	name, text, _ := strings.Cut(string(sample), "\n")
	l.write(filepath.Join(l.state, "record-1/claims", name), strings.ReplaceAll(text, `"/`, `"`+l.root+"/"))
	l.recipe = recipe(func(h *recipes.Host) { h.Do(l.content("kept"), l.content("late")) })
	l.expect("pruned", l.pruned(), "dropped")
}

// A job that checks with --prune must not take such a host for one without leftovers.
func TestCheckThatPrunesIsIncompleteIfAFunctionKeepsALeftover(t *testing.T) {
	l := newLab(t)
	site := func(names ...string) recipes.Recipe {
		return recipe(func(h *recipes.Host) {
			for _, name := range names {
				h.Do(l.content(name))
			}
			onPrimary(h, func(*recipes.Host) {})
		})
	}
	expectUnchecked := func(what string, want int, change ...func(*settings)) {
		t.Helper()
		got := 0
		for _, host := range l.check(change...).Hosts {
			got += host.Unchecked
		}
		if got != want {
			t.Errorf("%s: %d tasks are unchecked, want %d", what, got, want)
		}
	}
	l.recipe = site("alice", "bob")
	l.apply()
	expectUnchecked("without leftovers", 0, prunes)

	l.recipe = site("alice")
	expectUnchecked("with a leftover", 1, prunes)
	expectUnchecked("without --prune", 0)
	expectUnchecked("with a pick", 0, prunes, func(s *settings) { s.record.PrunePaths = []string{l.root + "/bob"} })

	l.must(os.WriteFile(l.root+"/bob", []byte("edited"), 0o644))
	expectUnchecked("with a file that stays anyway", 0, prunes)
}
