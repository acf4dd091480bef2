package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

const restart = `
handlers:
- {name: restart, shell: "echo restart >>{{ dir }}/log; test ! -e {{ dir }}/broken"}`

func TestHandlerSurvivesAFailedRun(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(`
pre_tasks:
- {name: early, shell: "echo early >>{{ dir }}/log"}
tasks:
- {name: conf, copy: {content: new, dest: "{{ dir }}/conf"}, notify: restart}
- {name: gate, command: "test -e {{ dir }}/fixed"}
- meta: flush_handlers
- {name: late, shell: "echo late >>{{ dir }}/log", tags: late}` + restart)
	l.fails("gate", site)
	l.expect(l.read("a/log"), "early")

	l.write("a/fixed", "")
	l.options.Filter = recipes.Filter{Tags: []string{"late"}}
	if result := l.apply(site); len(result.Warnings) != 1 {
		t.Errorf("a run that leaves the handler out must warn of it: %q", result.Warnings)
	}
	l.options.Filter = recipes.Filter{}
	l.check(site)
	l.expect(l.results(), "early=planned conf=ok gate=planned restart=planned late=planned")
	l.apply(site)
	l.apply(site)
	l.expect(l.read("a/log"), "early late early restart late early late")
}

func TestHandlerSurvivesTheDeathOfTheShell(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(`
tasks:
- {shell: "touch {{ dir }}/done; kill -9 0", args: {creates: "{{ dir }}/done"}, notify: restart}` + restart)
	l.fails("a", site)
	l.apply(site)
	l.expect(l.results(), "shell=ok restart=changed")
}

// Each task is followed by a failure, so only the host can remember the handler.
func TestPendingHandlersFollowChangedWhen(t *testing.T) {
	t.Parallel()
	for task, want := range map[string]string{
		`command: "true", register: r, changed_when: "r.rc != 0"`: "",
		`command: "false", failed_when: false`:                    "restart",
		`debug: {}, changed_when: true`:                           "restart",
		`command: "true", delegate_to: b`:                         "restart",
	} {
		t.Run(task, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.options.Limit = "a"
			l.fails("Failed as requested", l.play("\ntasks:\n- {"+task+", notify: restart}\n- fail:"+restart))
			l.apply(l.play(restart))
			l.expect(l.read("a/log"), want)
		})
	}
}

func TestHandlerRunsOnceAfterAReconnect(t *testing.T) {
	l := newLab(t, "a", "b")
	l.options.Limit = "a"
	l.apply(l.play(`
tasks:
- {command: "true", notify: restart}
- meta: reset_connection
- {command: "true", delegate_to: b, notify: restart}
- {stat: {path: /}}` + restart))
	l.expect(l.read("a/log"), "restart")
}
