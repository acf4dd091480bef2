package recipes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

func TestErrorsAfterTheRolesHaveRunFailTheBuild(t *testing.T) {
	for want, later := range map[string]func(*recipes.Host){
		"note y: the text is bad":                  func(h *recipes.Host) { h.Do(note{Name: "y", Bad: true}) },
		`two different tasks are called "note x"`:  func(h *recipes.Host) { h.Do(note{Name: "x", Text: "other"}) },
		"is added twice with different limits":     func(h *recipes.Host) { doWithin(h, recipes.Limits{Tries: 2}, note{Name: "x"}) },
		"must not be negative":                     func(h *recipes.Host) { doWithin(h, recipes.Limits{Tries: -1}, note{Name: "y"}) },
		"must be one word":                         func(h *recipes.Host) { withTags(h, "a b").Do(note{Name: "y"}) },
		"my own":                                   func(h *recipes.Host) { h.AddError(fmt.Errorf("my own")) },
		`two different handlers are called "ring"`: func(h *recipes.Host) { h.Handler("ring", bell{"dong"}) },
		"the name must be":                         func(h *recipes.Host) { h.Handler("", bell{"dong"}) },
		"notifies a handler that is not declared":  func(h *recipes.Host) { h.DoThen(note{Name: "y"}, &recipes.Handler{Name: "stray"}) },
		`a different handler called "first"`:       func(h *recipes.Host) { h.Handler("first", bell{"dong"}) },
		"Rolling.Name must be":                     func(h *recipes.Host) { h.RollingUpdate(&recipes.Rolling{}) },
	} {
		for _, sameRecipe := range []bool{true, false} {
			add := recipeFunc(func(p *recipes.Play) error { later(p.Stages[1].Hosts[0]); return nil })
			_, err := recipes.Build(nil, nil, recipeFunc(func(p *recipes.Play) error {
				hosts := []inventory.Host{{Name: "a"}}
				p.Stage("before", hosts, recipes.RoleFunc(func(h *recipes.Host) error { h.Handler("first", bell{"ding"}); return nil }))
				p.Stage("s", hosts, recipes.RoleFunc(func(h *recipes.Host) error {
					h.DoThen(note{Name: "x"}, h.Handler("ring", bell{"ding"}))
					return nil
				}))
				if sameRecipe {
					return add(p)
				}
				return nil
			}), recipeFunc(func(p *recipes.Play) error {
				if sameRecipe {
					return nil
				}
				return add(p)
			}))
			if text := fmt.Sprint(err); strings.Count(text, want) != 1 || !strings.Contains(text, "stage s: host a: ") {
				t.Errorf("in the same recipe: %t: error %v, want %q once", sameRecipe, err, want)
			}
		}
	}
}

func TestErrorOfARoleIsReportedOnce(t *testing.T) {
	_, err := build(t, func(h *recipes.Host) { h.Handler("", bell{"ding"}) })
	if strings.Count(fmt.Sprint(err), "the name must be") != 1 {
		t.Error(err)
	}
}

// counted counts how often it is asked for its name. It merges with the next one of its group.
type counted struct {
	note
	group int
	calls *int
}

func (c counted) String() string {
	*c.calls++
	return c.Name
}

func (c counted) Merge(next tasks.Task) (tasks.Task, bool) {
	n, ok := next.(counted)
	c.Name += "+" + n.Name
	return c, ok && n.group == c.group
}

func TestBuildingIsLinearInTheTasks(t *testing.T) {
	const n = 3000
	calls := 0
	s, err := build(t, func(h *recipes.Host) {
		h.Handler("ring", bell{"ding"})
		for i := range n {
			task := counted{note{Name: fmt.Sprint(i)}, i / 2, &calls}
			h.Do(task, task)
			if i%10 == 9 {
				h.Flush()
			}
		}
	})
	if err != nil || len(s.Hosts[0].Work) != n/2+n/10 || calls > 20*n {
		t.Errorf("%v: %d calls of String for %d tasks", err, calls, n)
	}
}

func TestDuplicatesAreFoundAfterARecipeHasEditedTheWork(t *testing.T) {
	for name, edit := range map[string]func([]recipes.Work) []recipes.Work{
		"removed":  func(w []recipes.Work) []recipes.Work { return slices.Delete(w, 3, 4) },
		"reversed": func(w []recipes.Work) []recipes.Work { slices.Reverse(w); return w },
		"inserted": func(w []recipes.Work) []recipes.Work {
			return slices.Insert(w, 0, recipes.Work{Task: recipes.Message{Name: "100"}})
		},
		"appended": func(w []recipes.Work) []recipes.Work {
			return append(w, recipes.Work{Task: recipes.Message{Name: "100"}})
		},
	} {
		h := &recipes.Host{}
		add := func(n int) {
			for i := range n {
				h.Do(recipes.Message{Name: fmt.Sprint(i)})
			}
		}
		add(100)
		h.Work = edit(h.Work)
		add(101)
		if len(h.Work) != 101 {
			t.Errorf("%s: %d tasks", name, len(h.Work))
		}
	}
}
