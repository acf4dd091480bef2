package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

func TestCheckEndsAFlushOfWaitingHandlers(t *testing.T) {
	const read = "\npre_tasks: [{shell: echo 2, register: o}]"
	for name, c := range map[string]struct{ play, once string }{
		"Go role": {read + "\nroles: [{role: app, app_port: '{{ o.stdout }}'}]", "restart=waiting"},
		"includes": {read + `
tasks: [{command: "true", notify: [one, two]}]
handlers: [{name: one, include_tasks: "{{ o.stdout }}.yml"}, {name: two, include_tasks: "{{ o.stdout }}.yml"}]`, "one=waiting"},
		"circle": {read + `
tasks: [{command: "true", notify: one}]
handlers:
  - {name: one, command: "true", when: o.stdout == '2', notify: two}
  - {name: two, command: "true", when: o.stdout == '3', notify: one}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("2.yml", "- debug:\n")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				s.conf(h).Notify(h.Handler("restart", s.logs("restart")), h.Handler("reload", s.logs("reload")))
				return nil
			})
			b := l.play(c.play)
			l.check(b)
			if got := l.results(); c.once != "" && strings.Count(got, c.once) != 1 {
				t.Errorf("the check has reported %s, want %s once", got, c.once)
			}
			l.apply(b)
		})
	}
}

func TestCheckShowsWhatAnUnreadableHandlerMayNotify(t *testing.T) {
	const start = `
tasks:
  - {shell: echo 2, register: o}
  - include_tasks: "{{ o.stdout }}.yml"`
	const unreadable = `{name: one, include_tasks: "h{{ o.stdout }}.yml"}`
	for name, play := range map[string]string{
		"of a later role": start + `
  - include_role: {name: r}
  - {command: "true", notify: one}
handlers: [` + unreadable + `]`,
		"that has had its turn": start + `
  - {command: "true", notify: [target, one]}
handlers: [{name: target, command: "true"}, ` + unreadable + `]`,
		"after another unreadable one": start + `
  - {command: "true", notify: [zero, target, one]}
handlers: [{name: zero, include_tasks: "{{ o.stdout }}.yml"}, {name: target, command: "true"}, ` + unreadable + `]`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("2.yml", "- debug:\n")
			l.write("h2.yml", "- {command: 'true', notify: target}\n")
			l.write("roles/r/handlers/main.yml", "- {name: target, command: 'true'}\n")
			l.write("roles/r/tasks/main.yml", "- debug:\n")
			b := l.play(play)
			l.check(b)
			checked := l.results()
			l.apply(b)
			if strings.Count(checked, "target=") != strings.Count(l.results(), "target=") {
				t.Errorf("the check has reported %s, and the run %s", checked, l.results())
			}
		})
	}
}
