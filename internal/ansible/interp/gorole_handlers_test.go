package interp_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestHandlersCrossBetweenAPlaybookAndGo(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		restart := h.Handler("restart", s.logs(fmt.Sprint("restart", s.Port)))
		h.Handler("idle", s.logs("idle"))
		s.conf(h).Notify(playbook.Notified(h, "theirs"), restart)
		s.log(h, "role")
		return nil
	})
	b := l.play(`
pre_tasks: [{copy: {content: x, dest: "{{ dir }}/early"}, notify: "app : restart"}]
roles: [app]
tasks: [{` + echo("task") + `}]
post_tasks: [{copy: {content: x, dest: "{{ dir }}/late"}, notify: restart}]
handlers: [{name: theirs, ` + echo("theirs") + `}]`)
	l.check(b)
	planned := strings.ReplaceAll(l.results(), "=planned", "=changed")
	l.apply(b)
	l.expect(l.results(), planned)
	l.expect(l.read("a/log"), "restart80 role task restart80 theirs restart80")
	l.write("a/log", "")
	l.apply(b)
	l.expect(l.read("a/log")+l.records(), "role task")
}

func TestGoRoleFlushesThePlaysHandlers(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		s.conf(h).Notify(playbook.Notified(h, "theirs"))
		h.Flush()
		s.log(h, "role")
		return nil
	})
	l.fails(`no handler has the name or the topic "theirs"`, l.play("\nroles: [{role: app, app_name: two}]"))
	l.apply(l.play("\nroles: [app]\nhandlers: [{name: theirs, " + echo("theirs") + "}]"))
	l.expect(l.read("a/log"), "theirs role")
}

func TestPortRunsTheHandlerThatItsOriginalLeftPending(t *testing.T) {
	l := newLab(t, "a")
	l.write("old/app/tasks/main.yml", "["+writeConf+", "+gate+"]")
	l.write("old/app/handlers/main.yml", "[{name: restart, "+echo("old")+"}]")
	b := l.play("\nroles: [app]")
	b.RolesPath = []string{l.dir + "/old"}
	l.fails("gate", b)
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.Handler("restart", s.logs("new"))
		return nil
	})
	l.apply(b)
	l.expect(l.read("a/log")+l.records(), "new")
}

func TestGoRolesWarnOfHandlersThatShareAName(t *testing.T) {
	t.Parallel()
	const one, two = "{role: app, app_name: one}", "{role: app, app_name: two}"
	for name, c := range map[string]struct{ play, log, warning string }{
		"two uses":        {"roles: [" + one + ", " + two + "]", "two", "runs in place of this one"},
		"loop":            {"tasks: [{include_role: {name: app}, loop: [one, two], loop_control: {loop_var: app_name}}]", "two", "has replaced its notified handler"},
		"alike":           {"roles: [" + one + ", {role: app, app_port: 1}]", "one", ""},
		"alike in a loop": {"tasks: [{include_role: {name: app}, loop: [1, 2], loop_control: {loop_var: app_port}}]", "one", ""},
		"flushed between": {"pre_tasks: [include_role: {name: app}]\ntasks: [{include_role: {name: app}, vars: {app_name: two}}]", "one two", ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				s.conf(h).Notify(h.Handler("restart", s.logs(s.Name)))
				return nil
			})
			l.apply(l.play("\n" + c.play))
			warnings := strings.Join(l.Warnings, "")
			l.expect(l.read("a/log"), c.log)
			if !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
				t.Errorf("the warnings are %q", warnings)
			}
		})
	}
}

func TestEachUseOfAGoRoleHasItsOwnPendingTasks(t *testing.T) {
	t.Parallel()
	for name, play := range map[string]string{
		"roles": "roles: [{role: app, app_name: p}, {role: app, app_name: q}]",
		"loop":  "tasks: [{include_role: {name: app}, vars: {app_name: '{{ item }}'}, loop: [p, q]}]",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				conf := s.conf(h)
				if s.Name == "q" {
					s.gate(h)
				}
				playbook.Task(h, echo("{{ app_name }}"), s).IfChanged(conf)
				return nil
			})
			b := l.play("\n" + play)
			l.fails("gate", b)
			l.write("a/fixed", "")
			l.apply(b)
			l.apply(b)
			l.expect(l.read("a/log")+l.records(), "p q")
		})
	}
}

func TestPendingWorkOfAGoRoleSurvivesAFailedRun(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		conf := s.conf(h).Notify(h.Handler("restart", s.logs("restart")), playbook.Notified(h, "theirs"))
		s.gate(h)
		s.log(h, "migrate").IfChanged(conf)
		return nil
	})
	b := l.play("\nroles: [app]\nhandlers: [{name: theirs, " + echo("theirs") + "}]")
	l.fails("gate", b)
	l.fails("gate", b)
	l.expect(l.read("a/log"), "")
	l.write("a/fixed", "")
	l.apply(b)
	l.apply(b)
	l.expect(l.read("a/log")+l.records(), "migrate restart theirs")
}

// rebooting is the action of a handler that reboots its host.
type rebooting struct{ scripted }

func (rebooting) Reboots() time.Duration { return time.Minute }

func TestHandlerOfAGoRoleRebootsUntilTheBootIDHasChanged(t *testing.T) {
	forEach(t, "a", map[string]example{
		"the same boot": {"current", "probes reboots runs"},
		"a later boot":  {"earlier", "probes"},
		"no ID":         {"", "always runs"},
	}, func(l *lab, boot string) string {
		l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
			s.conf(h).Notify(h.Handler("reboot", rebooting{s.logs("down")}))
			return nil
		})
		l.onStep = func(s *program.Step, _ program.Lookahead, o *program.Outcome) error {
			if strings.HasPrefix(s.Task.String(), "fact boot") {
				o.Before = boot
			}
			return nil
		}
		l.apply(l.play("\nroles: [app]"))
		task := l.steps[len(l.steps)-1].Task
		change, err := task.Plan("current")
		l.must(err)
		return namesOf(map[string]bool{
			"probes": strings.Contains(string(task.Probe()), "boot_id"), "runs": !change.Empty(),
			"always": change.Always, "reboots": change.Reboots == time.Minute,
		})
	})
}

func TestPendingTaskOfAGoRoleSurvivesARunThatSkipsItsTag(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		conf := s.conf(h)
		s.log(h, "migrate").IfChanged(conf).Tags("slow")
		return nil
	})
	site := l.play("\nroles: [app]")
	l.filter.SkipTags = []string{"slow"}
	l.apply(site)
	l.expect(l.read("a/log"), "")
	l.filter.SkipTags = nil
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "migrate")
}

func TestGoRoleByNameAndByPathRunsItsHandlerOnce(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		s.conf(h).Notify(h.Handler("restart", s.logs("restart")))
		return nil
	})
	l.apply(l.tasks("include_role: {name: app}, include_role: {name: roles/app}, {command: echo, notify: restart}"))
	l.expect(l.read("a/log")+l.records(), "restart")
}
