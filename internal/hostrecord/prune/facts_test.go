package prune_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (l *lab) template(h *recipes.Host) {
	l.write("time.j2", "{{ ansible_date_time.iso8601_micro }}")
	playbook.Call(h, "template", fmt.Sprintf("{src: %s/time.j2, dest: %s/time}", l.project, l.root))
}

func TestFactsOfATemplateFileCastNoDoubt(t *testing.T) {
	l := newLab(t)
	l.recipe = recipe(func(h *recipes.Host) {
		l.template(h)
		h.Do(l.content("kept"), l.content("dropped"))
	})
	l.apply()
	l.recipe = recipe(func(h *recipes.Host) {
		l.template(h)
		h.Do(l.content("kept"))
	})
	l.expect("pruned", l.pruned(), "dropped")
	l.recipe = recipe(func(h *recipes.Host) { h.Do(l.content("kept")) })
	l.expect("pruned without the call", l.pruned(), "time")
}

func TestFactThatARecipeReadsBesideATemplateCastsDoubt(t *testing.T) {
	l := newLab(t)
	l.recipe = recipe(func(h *recipes.Host) {
		l.template(h)
		playbook.Call(h, "copy", `{content: x, dest: "{{ r }}/{{ ansible_date_time.iso8601_micro | hash('md5') | regex_replace('[0-9]', 'x') }}"}`)
	})
	l.apply()
	l.expect("pruned", l.pruned(), "")
}

func TestOwnFactBesideATemplateCastsDoubt(t *testing.T) {
	l := newLab(t)
	l.recipe = recipe(func(h *recipes.Host) {
		l.template(h)
		if name, known := h.Fact("name", sh.Cmd("cat", l.project+"/name")); known {
			h.Do(l.content(name))
		}
	})
	l.write("name", "first")
	l.apply()
	l.write("name", "second")
	l.expect("listed", l.listed(), "first (it is from a run with other extra variables or facts)")
}
