package playbook_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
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

func TestFailedHandlerRunsAgain(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(`
tasks:
- {copy: {content: new, dest: "{{ dir }}/conf"}, notify: restart}` + restart)
	l.write("a/broken", "")
	l.fails("restart", site)
	l.fails("restart", site)
	l.expect(l.read("a/log"), "restart restart")
}

func TestPendingHandlerWithoutItsVariableDoesNotBlockLaterRuns(t *testing.T) {
	for _, remount := range []string{
		`shell: "echo {{ item }} >>{{ dir }}/log", loop: "{{ points }}"`,
		`shell: "echo {{ points[0] }} >>{{ dir }}/log"`,
	} {
		t.Run(remount, func(t *testing.T) {
			l := newLab(t, "a")
			body := `
tasks:
- {copy: {content: new, dest: "{{ dir }}/conf"}, notify: [remount, restart], register: conf}
- {set_fact: {points: ["{{ 's' ~ 'hm' }}"]}, when: conf is changed}
- {name: gate, command: "test -e {{ dir }}/fixed"}
handlers:
- {name: remount, ` + remount + `}
- {name: restart, shell: "echo restart >>{{ dir }}/log"}`
			l.fails("gate", l.play(body))
			l.write("a/fixed", "")
			for _, run := range []func(...recipes.Recipe) runner.Result{l.check, l.apply, l.apply} {
				if got := fmt.Sprint(run(l.play(body)).Warnings); !strings.Contains(got, `"remount" pending`) || !strings.Contains(got, "points") {
					t.Errorf("the warnings do not name the handler and its variable: %s", got)
				}
			}
			l.expect(l.read("a/log"), "restart")
			l.extra(`{"points": ["given"]}`)
			l.apply(l.play(body))
			l.extra()
			if got := l.apply(l.play(body)).Warnings; len(got) > 0 {
				t.Errorf("the handler is still pending: %q", got)
			}
			l.expect(l.read("a/log"), "restart given")
		})
	}
}

// leavePending fails a run that notifies a handler with these keywords, and returns the play.
func leavePending(l *lab, keywords string) recipes.Recipe {
	book := l.play(`
tasks:
- {copy: {content: new, dest: "{{ dir }}/conf"}, notify: remount}
- {name: gate, command: "test -e {{ dir }}/fixed"}
handlers:
- {name: remount, shell: "echo {{ item.point }} >>{{ dir }}/log", ` + keywords + `}`)
	l.fails("gate", book)
	l.write("a/fixed", "")
	l.write("a/log", "")
	return book
}

func TestPendingLoopFailsOnceAnItemHasRun(t *testing.T) {
	l := newLab(t, "a")
	l.fails("point", leavePending(l, "loop: [{point: shm}, {}]"))
}

func TestLoopThatStaysPendingRunsNoItem(t *testing.T) {
	l := newLab(t, "a")
	if got := fmt.Sprint(l.apply(leavePending(l, "loop: [{}, {point: shm}]")).Warnings); !strings.Contains(got, `"remount" pending`) {
		t.Errorf("the warnings do not name the handler: %s", got)
	}
	l.expect(l.read("a/log"), "")
}

func TestPendingHandlerIgnoresErrors(t *testing.T) {
	l := newLab(t, "a")
	book := leavePending(l, "ignore_errors: true")
	for range 2 {
		if got := l.apply(book).Warnings; len(got) > 0 {
			t.Errorf("the handler is still pending: %q", got)
		}
	}
}

func TestPendingIncludeFailsWithoutItsVariable(t *testing.T) {
	l := newLab(t, "a")
	l.write("remount.yml", `[{shell: "echo {{ point }} >>{{ dir }}/log"}]`)
	body := `
tasks:
- {copy: {content: new, dest: "{{ dir }}/conf"}, notify: remount}
- {name: gate, command: "test -e {{ dir }}/fixed"}
handlers:
- {name: remount, include_tasks: remount.yml}`
	l.fails("gate", l.play(body))
	l.write("a/fixed", "")
	l.fails("point", l.play(body))
	l.apply(l.play("\nvars: {point: given}" + body))
	l.expect(l.read("a/log"), "given")
}

func TestNotifiedHandlerFailsWithoutItsVariable(t *testing.T) {
	l := newLab(t, "a")
	l.fails("nosuch", l.play(`
tasks:
- {command: "true", notify: restart}
handlers:
- {name: restart, command: "echo {{ nosuch }}"}`))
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
	for task, want := range map[string]string{
		`command: "true", register: r, changed_when: "r.rc != 0"`: "",
		`command: "true", changed_when: false`:                    "",
		`command: "false", ignore_errors: true, changed_when: no`: "",
		`command: "true", register: r, changed_when: "r.rc == 0"`: "restart",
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

func TestPendingHandlerStaysWithItsPlay(t *testing.T) {
	l := newLab(t, "a")
	site := l.plays(`
- hosts: a
  handlers: [{name: restart, shell: "echo first >>{{ dir }}/log"}]
- hosts: a
  tasks: [{copy: {content: new, dest: "{{ dir }}/conf"}, notify: restart}, {command: "test -e {{ dir }}/fixed"}]
  handlers: [{name: restart, shell: "echo second >>{{ dir }}/log"}]`)
	l.fails("command", site)
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log"), "second")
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

// Ansible ends the host at the failure.
func TestRescueAndAlwaysRunInTheIncludeOfAHandler(t *testing.T) {
	l := newLab(t, "a")
	l.write("restart.yml", `
- block: [{name: try, command: "false"}]
  rescue: [{name: recover, command: "true"}]
  always: [{name: clean up, command: "true"}]`)
	l.apply(l.play(`
tasks: [{name: change, command: "true", notify: restart}]
handlers: [{name: restart, include_tasks: restart.yml}]`))
	l.expect(l.results(), "change=changed try=rescued recover=changed clean up=changed")
}
