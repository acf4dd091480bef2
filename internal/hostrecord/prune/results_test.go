package prune_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks"
)

func (l *lab) onChange(h *recipes.Host, add func(*recipes.Host)) {
	h.After(h.Task(l.content("first")), func(h *recipes.Host, r recipes.Result) error {
		if r.Changed {
			add(h)
		}
		return nil
	})
}

func TestFileOfAnotherResultIsOnlyNamedByAPrune(t *testing.T) {
	for name, add := range map[string]func(*lab, *recipes.Host){
		"a task": func(l *lab, h *recipes.Host) { h.Do(l.content("late")) },
		"a call": func(l *lab, h *recipes.Host) { playbook.Call(h, "copy", l.copying("late")) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.recipe = recipe(func(h *recipes.Host) { l.onChange(h, func(h *recipes.Host) { add(l, h) }) })
			l.apply()
			l.expect("listed", l.listed(), "")
			l.apply()
			l.expect("listed after another apply", l.listed(), "")
			l.expect("pruned", l.pruned(), "")
			l.recipe = recipe(func(h *recipes.Host) { h.Do(l.content("first")) })
			l.expect("listed without the function", l.listed(), "late"+varies)
		})
	}
}

func TestFileThatLeavesAFunctionIsOnlyNamedByAPrune(t *testing.T) {
	l := newLab(t)
	site := func(files ...tasks.Task) recipes.Recipe {
		return recipe(func(h *recipes.Host) { after(h, read(h), func(h *recipes.Host) { h.Do(files...) }) })
	}
	l.recipe = site(l.content("kept"), l.content("dropped"))
	l.apply()
	l.recipe = site(l.content("kept"))
	l.expect("listed", l.listed(), "")
	l.expect("listed by a prune", l.listed(prunes), "dropped (its task may only have been left out)")
	l.expect("pruned", l.pruned(), "")
}
