package interp_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestFirstHostDecidesForAGoRoleThatRunsOnce(t *testing.T) {
	t.Parallel()
	work := func(h *recipes.Host, s *appState) error {
		if h.Name == "b" {
			s.log(h, "second")
		}
		h.After(s.log(h, "all"), func(h *recipes.Host, r recipes.Result) error {
			s.log(h, map[bool]string{true: "changed", false: "unchanged"}[r.Changed])
			return nil
		})
		playbook.Task(h, `{command: "echo {{ inventory_hostname }}", register: out}`)
		s.Conf = h.Name
		return nil
	}
	for name, c := range map[string]struct{ when, a, b string }{
		"all":    {"true", "all changed aa", "aa"},
		"first":  {"inventory_hostname == 'a'", "all changed aa", "aa"},
		"second": {"inventory_hostname == 'b'", "--", "--"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.goRole("roles/app", work)
			b := l.play("\nroles: [{role: app, run_once: true, when: " + c.when + "}]\ntasks: [" + echo("{{ out.stdout | default('-') }}{{ app_conf | default('-') }}") + "]")
			l.check(b)
			l.apply(b)
			l.expect(l.read("a/log"), c.a)
			l.expect(l.read("b/log"), c.b)
		})
	}
}

func TestGoRoleThatRunsOnceFailsForAll(t *testing.T) {
	l := newLab(t, "a", "b")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		s.gate(h)
		return nil
	})
	l.fails("has failed on a", l.play("\nroles: [{role: app, run_once: true}]\ntasks: ["+echo("later")+"]"))
	l.expect(l.read("a/log")+l.read("b/log"), "")
}

func TestTaskOfAGoRoleRunsOnceThoughHostsDiffer(t *testing.T) {
	t.Parallel()
	for _, longer := range []string{"a", "b"} {
		t.Run(longer, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				if h.Name == longer {
					s.log(h, "unselected").Tags("never")
				}
				playbook.Task(h, `{shell: "echo once; echo once >>{{ playbook_dir }}/log", run_once: true, register: out}`)
				playbook.Task(h, echo("{{ out.stdout }}"))
				return nil
			})
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("log")+" "+l.read("a/log")+" "+l.read("b/log"), "once once once")
		})
	}
}

func TestCheckOfAGoRoleWithAnUnknownCondition(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		conf := s.conf(h).Notify(h.Handler("restart", s.logs("restart")))
		s.log(h, "migrate").IfChanged(conf)
		return nil
	})
	b := l.play("\ntasks: [{name: ask, command: echo 9, register: out}, {import_role: {name: app}, when: out.stdout == '9'}, {name: later, debug: {}}]")
	l.check(b)
	l.expect(strings.ReplaceAll(l.results(), l.dir, ""),
		"ask=planned app : Go role=waiting app : file /a/one=waiting app : command migrate=waiting later=ok app : restart=waiting")
	l.apply(b)
	l.expect(l.read("a/log"), "migrate restart")
}

func TestRescueTakesTheErrorOfAGoRole(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(_ *recipes.Host, _ *appState) error {
		return errors.New("too high")
	})
	l.contains(saidBy(l, "{block: [include_role: {name: app}], rescue: [debug: {var: ansible_failed_result.msg}]}"), "too high")
}
