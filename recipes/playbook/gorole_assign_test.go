package playbook_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
)

func TestPlaySeesWhatAfterAssigns(t *testing.T) {
	for name, c := range map[string]struct {
		want string
		work func(*recipes.Host, *appState, recipes.Step)
	}{
		"alone": {"two", func(h *recipes.Host, s *appState, read recipes.Step) {
			h.After(read, func(_ *recipes.Host, r recipes.Result) error { s.Name = r.Stdout; return nil })
		}},
		"over On": {"two", func(h *recipes.Host, s *appState, read recipes.Step) {
			s.Name = "early"
			h.After(read, func(_ *recipes.Host, r recipes.Result) error { s.Name = r.Stdout; return nil })
			s.Port = 81
			playbook.Task(h, "debug:", s)
		}},
		"back to the default": {"one", func(h *recipes.Host, s *appState, read recipes.Step) {
			s.Name = "early"
			h.After(read, func(*recipes.Host, recipes.Result) error { s.Name = "one"; return nil })
		}},
		"nested": {"inner", func(h *recipes.Host, s *appState, read recipes.Step) {
			h.After(read, func(h *recipes.Host, _ recipes.Result) error {
				s.Name = "outer"
				h.After(read, func(*recipes.Host, recipes.Result) error { s.Name = "inner"; return nil })
				return nil
			})
		}},
		"before a failure": {"two", func(h *recipes.Host, s *appState, read recipes.Step) {
			h.After(read, func(h *recipes.Host, r recipes.Result) error {
				s.Name = r.Stdout
				s.gate(h)
				s.Name = "too late"
				return nil
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				c.work(h, s, h.Task(command.Read{Name: "read", Script: "printf two"}))
				return nil
			})
			l.apply(l.play(`
tasks:
  - {block: [import_role: {name: app}], rescue: [debug: ]}
  - copy: {content: "{{ app_name }}", dest: "{{ dir }}/name"}`))
			l.expect(l.read("a/name"), c.want)
		})
	}
}

func TestCheckDoubtsWhatAfterMayAssign(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		read := h.Task(command.Read{Name: "read", Script: "printf two"})
		h.After(read, func(*recipes.Host, recipes.Result) error { s.Port = 81; return nil })
		h.After(s.log(h, "run"), func(_ *recipes.Host, r recipes.Result) error {
			if r.Stdout == "rare" {
				s.Name = r.Stdout
			}
			return nil
		})
		h.After(read, func(*recipes.Host, recipes.Result) error { s.Conf = s.Name + ".conf"; return nil })
		return nil
	})
	l.check(l.play(`
roles: [app]
tasks:
  - {name: port, assert: {that: app_port == 81}}
  - {name: name, debug: {msg: "{{ app_name }}"}}
  - {name: conf, debug: {msg: "{{ app_conf }}"}}`))
	if got := l.results(); !strings.HasSuffix(got, "port=ok name=waiting conf=waiting") {
		t.Errorf("the check has reported %s", got)
	}
}

func TestWarningOfAValueFromTheRolesEarlierUse(t *testing.T) {
	const first = "\ntasks:\n  - import_role: {name: app}\n  - "
	for name, c := range map[string]struct {
		then, log string
		warns     bool
	}{
		"derived":      {"{include_role: {name: app}, vars: {app_port: 81}}", "n80 x n80 xx", true},
		"parameter":    {"{include_role: {name: app}, vars: {app_name: own}}", "n80 x own xx", false},
		"set_fact":     {"set_fact: {app_name: own}\n  - include_role: {name: app}", "n80 x own xx", false},
		"another role": {"include_role: {name: other}", "n80 x n80 xx", false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			for _, dir := range []string{"roles/app", "roles/other"} {
				l.goRole(dir, func(h *recipes.Host, s *appState) error {
					if s.Name == "one" {
						s.Name = fmt.Sprint("n", s.Port)
					}
					s.Conf += "x"
					s.log(h, s.Name+" "+s.Conf)
					return nil
				})
			}
			b := l.play(first + c.then)
			for _, run := range []func(...recipes.Recipe) runner.Result{l.check, l.apply} {
				run(b)
				var warnings string
				for _, e := range l.events {
					if e.Kind == report.Warning {
						warnings += e.Warning
					}
				}
				if strings.Contains(warnings, "gets app_name from its own earlier use") != c.warns || strings.Contains(warnings, "app_conf") {
					t.Errorf("the warnings are %q", warnings)
				}
			}
			l.expect(l.read("a/log"), c.log)
		})
	}
}
