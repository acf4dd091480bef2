package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/remote/remotetest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestFirstHostDecidesForAGoRoleThatRunsOnce(t *testing.T) {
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

func TestEachUseOfAGoRoleHasItsOwnPendingTasks(t *testing.T) {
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

func TestNoLogHidesAWrongParameterOfAGoRole(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", logPort)
	_, err := l.client().Apply(l.Context(), l.play("\nroles: [{role: app, no_log: true, app_port: hunter22}]"))
	if err == nil || strings.Contains(err.Error(), "hunter22") {
		t.Errorf("the error is %v", err)
	}
}

// The first host's code chooses the tasks, which other workers cannot know.
func TestGoRoleThatRunsOnceIsRefusedAcrossQueues(t *testing.T) {
	for name, c := range map[string]struct{ play, log, failure string }{
		"role":      {"all\n  roles: [{role: app, run_once: true}]", "", "run_once"},
		"template":  {"all\n  roles: [{role: app, run_once: '{{ 1 == 1 }}'}]", "", "run_once"},
		"late":      {"all\n  tasks: [{include_role: {name: \"{{ lookup('pipe', 'echo app') }}\", apply: {run_once: true}}}]", "", "failed"},
		"one queue": {"a1,a2\n  tasks: [{import_role: {name: app}, run_once: true}]", "once", "has failed on a1"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, map[string]string{"site.yml": site("- hosts: " + c.play + "\n  post_tasks: [" + echo("later") + "]")})
			for _, checkout := range []string{"client", "a", "b"} {
				f.goRole(checkout+"/roles/app", func(h *recipes.Host, s *appState) error {
					s.log(h, "once")
					s.gate(h)
					return nil
				})
			}
			got, err := f.transcript(&remotetest.Engine{})
			if err == nil || !strings.Contains(err.Error(), c.failure) || c.log == "" && !strings.Contains(err.Error(), "several queues") {
				t.Errorf("the error is %v\n%s", err, got)
			}
			f.expect(f.read("hosts.d/a1/log")+f.read("hosts.d/a2/log")+f.read("hosts.d/b1/log")+f.read("hosts.d/b2/log"), c.log)
		})
	}
}
