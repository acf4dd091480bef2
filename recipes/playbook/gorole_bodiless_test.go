package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
)

// onRareOutput returns a function that no guess of a check sets off.
func onRareOutput(s *appState, port *int) func(*recipes.Host, recipes.Result) error {
	return func(_ *recipes.Host, r recipes.Result) error {
		if r.Stdout == "rare" {
			s.Home = "/rare"
			*port = 81
		}
		return nil
	}
}

func TestCheckOfAfterWithoutABody(t *testing.T) {
	for name, step := range map[string]func(*recipes.Host, *appState) recipes.Step{
		"planned command": func(h *recipes.Host, s *appState) recipes.Step { return s.log(h, "run") },
		"waiting read": func(h *recipes.Host, s *appState) recipes.Step {
			s.conf(h)
			return h.Task(command.Read{Name: "read", Script: "printf rare"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				s.Name = "early"
				h.After(step(h, s), onRareOutput(s, &s.Port))
				return nil
			})
			l.check(l.play(`
roles: [app]
tasks:
  - {name: name, copy: {content: "{{ app_name }}", dest: "{{ dir }}/name"}}
  - {name: home, debug: {msg: "{{ app_home }}"}}
  - {name: port, debug: {msg: "{{ app_port }}"}}
  - {name: conf, debug: {msg: "{{ app_conf }}"}}`))
			got := l.certainty()
			if !strings.HasSuffix(got, "name=planned? home=waiting port=waiting conf=waiting") {
				t.Errorf("the check has reported %s", got)
			}
		})
	}
}
