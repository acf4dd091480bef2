package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (l *lab) role() playbook.Role {
	l.write("roles/web/defaults/main.yml", "word: default")
	l.write("roles/web/handlers/main.yml", `- {name: restart, shell: "echo restart >>{{ dir }}/log"}`)
	l.write("roles/web/tasks/main.yml", `
- {shell: "echo {{ word }} {{ ansible_facts.system }} >>{{ dir }}/log", notify: restart}
- {fail: {}, when: word == "bad"}`)
	return playbook.Role{Name: "web", Dir: l.dir}
}

// logs is a Go role that adds a word to the host's log.
func (l *lab) logs(word string) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		h.Task(command.Run{Name: word, Script: "echo " + sh.Word(word) + " >>" + sh.Word(l.dir+"/"+h.Name+"/log")})
		return nil
	}
}

func TestRoleBetweenGoRoles(t *testing.T) {
	l := newLab(t, "a", "b")
	web := l.role()
	web.Vars = "word: '{{ inventory_hostname }}'"
	site := recipe(func(p *recipes.Play) error {
		return p.On("all", l.logs("before"), recipes.Tagged(web.In(p), "web"), l.logs("after"))
	})
	l.check(site)
	l.apply(site)
	l.expect(l.read("a/log")+", "+l.read("b/log"), "before a Linux restart after, before b Linux restart after")

	l.write("a/log", "")
	l.options.Filter.SkipTags = []string{"web"}
	l.apply(site)
	l.expect(l.read("a/log"), "before after")
}

func TestGoBlockRescuesARole(t *testing.T) {
	l := newLab(t, "a")
	web := l.role()
	web.Vars = "word: bad"
	result := l.apply(recipe(func(p *recipes.Play) error {
		role := web.In(p)
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			h.Try(role.On).Rescue(l.logs("rescue"))
			return nil
		}), l.logs("after"))
	}))
	l.expect(l.read("a/log"), "bad Linux rescue after")
	if c := result.Hosts["a"]; c.Rescued != 1 || c.Failed != 0 {
		t.Errorf("%+v", c.Counts)
	}
}

func TestMistakesWithARole(t *testing.T) {
	l := newLab(t, "a")
	web := l.role()
	on := func(r playbook.Role) recipe { return func(p *recipes.Play) error { return p.On("all", r.In(p)) } }
	l.fails("role wab", on(playbook.Role{Name: "wab", Dir: l.dir}))
	l.fails("must be a mapping", on(playbook.Role{Name: "web", Dir: l.dir, Vars: "[a]"}))
	l.fails("read-only stage", recipe(func(p *recipes.Play) error {
		p.StageReadOnly("audit", p.Inventory.Hosts(), web.In(p))
		return nil
	}))
	l.expect(l.read("a/log"), "")
}

func TestPlaybookBetweenGoRecipes(t *testing.T) {
	l := newLab(t, "a", "b")
	logs := func(word string) recipe { return func(p *recipes.Play) error { return p.On("all", l.logs(word)) } }
	l.fails("Failed as requested", logs("before"), l.play(`
tasks:
- shell: echo play >>{{ dir }}/log
- {fail: {}, when: inventory_hostname == "b"}`), logs("after"))
	l.expect(l.read("a/log")+", "+l.read("b/log"), "before play after, before play")
}

func TestRoleWarnsThatItIgnoresBecome(t *testing.T) {
	l := newLab(t, "a")
	for _, own := range []bool{false, true} {
		role := l.role()
		role.Become = own
		play := recipestest.Build(t, l.inv, recipe(func(p *recipes.Play) error {
			return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error { h.Become(); return nil }), role.In(p))
		}))
		if warned := len(play.Warnings) > 0; warned == own {
			t.Errorf("with Become %t, got the warnings %q", own, play.Warnings)
		}
	}
}
