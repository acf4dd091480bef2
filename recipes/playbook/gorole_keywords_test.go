package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
)

// The first host's code chooses the tasks, which other workers cannot know.
func TestGoRoleThatRunsOnceIsRefusedAcrossQueues(t *testing.T) {
	t.Parallel()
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
			got, err := f.transcript(&durabletest.Engine{})
			if err == nil || !strings.Contains(err.Error(), c.failure) || c.log == "" && !strings.Contains(err.Error(), "several queues") {
				t.Errorf("the error is %v\n%s", err, got)
			}
			f.expect(f.read("hosts.d/a1/log")+f.read("hosts.d/a2/log")+f.read("hosts.d/b1/log")+f.read("hosts.d/b2/log"), c.log)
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
