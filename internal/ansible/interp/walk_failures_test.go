package interp_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
)

func TestAlwaysRunsOnHealthyHostsWhenTheRunStops(t *testing.T) {
	l := newLab(t, "a", "b")
	l.fails("Failed as requested", l.play(`
any_errors_fatal: true
tasks:
- block: [{fail: {}, when: inventory_hostname == "a"}]
  always: [{shell: "echo always >>{{ dir }}/log"}]
- block: [{shell: "echo later >>{{ dir }}/log"}]
  always: [{shell: "echo unreached >>{{ dir }}/log"}]`))
	l.expect(l.read("a/log")+", "+l.read("b/log"), "always, always")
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

func TestFailureAfterClearHostErrorsCounts(t *testing.T) {
	l := newLab(t, "a")
	l.fails("second", l.play(`
tasks:
- {block: [fail: msg=first], always: [meta: clear_host_errors]}
- fail: msg=second`))
}

func TestEndingInAlwaysKeepsTheFailure(t *testing.T) {
	for _, action := range []string{"end_host", "end_play", "end_batch", "end_role"} {
		t.Run(action, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("roles/r/tasks/main.yml", "- {block: [fail: msg=broken], always: [meta: "+action+", debug: ]}")
			l.fails("broken", l.play("\nroles: [r]"))
		})
	}
}

func TestBlockDecidesWhatFollowsAFailure(t *testing.T) {
	forEach(t, "a", map[string]example{
		"no rescue without a failure":    {"{block: [ping: ], rescue: [fail: ], always: [debug: ]}", "ping=ok debug=ok"},
		"the play goes on after one":     {"{block: [fail: , ping: ], rescue: [debug: ]}, ping: ", "fail=rescued debug=ok ping=ok"},
		"always alone does not help":     {"{block: [fail: ], always: [debug: ]}, ping: ", "fail=failed debug=ok"},
		"a failure in always counts":     {"{block: [ping: ], rescue: [debug: ], always: [fail: ]}, ping: ", "ping=ok fail=failed"},
		"end_host skips always":          {"{block: [ping: , meta: end_host], always: [debug: ]}", "ping=ok"},
		"also after a failure":           {"{block: [{block: [fail: ], always: [meta: end_host]}], always: [debug: ]}", "fail=failed"},
		"nothing rescues a lost host":    {"debug: , {block: [{ping: , " + down + "}], rescue: [debug: ], always: [debug: ]}", "debug=ok"},
		"an outer rescue follows always": {"{block: [{block: [fail: ], always: [ping: ]}], rescue: [debug: ]}", "fail=rescued ping=ok debug=ok"},
		"a failure in rescue counts":     {"{block: [fail: ], rescue: [fail: , ping: ], always: [debug: ]}, ping: ", "fail=rescued fail=failed debug=ok"},
		"no rescue if it is ignored":     {"{block: [{fail: , ignore_errors: true}, ping: ], rescue: [debug: ]}", "fail=rescued ping=ok"},
	}, resultsOf)
}

func TestRescueSeesTheArgumentsOfTheFailedTask(t *testing.T) {
	forEach(t, "a", map[string]example{
		"evaluated":               {"fail: {msg: '{{ 1 + 1 }}'}", "{'msg': 2}"},
		"as a whole":              {`fail: "{{ {'msg': 'x'} }}"`, "{'msg': 'x'}"},
		"not omitted":             {"fail: {msg: '{{ omit }}'}", "{}"},
		"never hidden":            {"{fail: {msg: hush}, no_log: true}", "{}"},
		"as written with an item": {"{fail: {msg: '{{ item }}'}, loop: [1]}", "{'msg': '{{ item }}'}"},
		"nor perhaps hidden":      {"{fail: {msg: hush}, no_log: '{{ typo }}'}", "{}"},
	}, func(l *lab, task string) string {
		return saidBy(l, "{block: ["+task+"], rescue: [debug: {msg: '{{ ansible_failed_task.args }}'}]}")
	})
}

// down is the keyword with which a task cannot reach its host.
const down = "vars: {ansible_host: down}"

func TestFailuresStopTheOtherHosts(t *testing.T) {
	const failsOnA = "{fail: , when: inventory_hostname == 'a'}"
	const losesA = "{ping: , when: inventory_hostname == 'a', " + down + "}"
	forEach(t, "a b", map[string]example{
		"not by default":           {"tasks: [" + failsOnA, "debug=ok"},
		"not at the percentage":    {"max_fail_percentage: 50\ntasks: [" + failsOnA, "debug=ok"},
		"above the percentage":     {"max_fail_percentage: 49\ntasks: [" + failsOnA, ""},
		"of a whole batch":         {"serial: 1\ntasks: [" + failsOnA, ""},
		"if any error is fatal":    {"any_errors_fatal: true\ntasks: [" + failsOnA, ""},
		"also for a lost host":     {"any_errors_fatal: true\ntasks: [" + losesA, ""},
		"but only then":            {"tasks: [" + losesA, "debug=ok"},
		"not if they are ignored":  {"any_errors_fatal: true\nignore_errors: true\ntasks: [" + failsOnA, "debug=ok"},
		"a rescue is for one host": {"tasks: [{block: [" + failsOnA + "], rescue: [ping: ]}", "debug=ok"},
		"also if free and fatal":   {"strategy: free\nany_errors_fatal: true\ntasks: [{block: [" + failsOnA + "], rescue: [ping: ]}", "debug=ok"},
		"if the task runs once":    {"tasks: [{fail: , run_once: true}", "fail=failed"},
		"and loses its host":       {"tasks: [{ping: , run_once: true, " + down + "}", "ping=failed"},
		"all rescue such a task":   {"tasks: [{block: [{fail: , run_once: true}], rescue: [ping: ]}", "fail=rescued ping=ok debug=ok"},
	}, func(l *lab, start string) string {
		r, _ := l.try(applies, l.play("\n"+start+", debug: ]"))
		return r.resultsOf("b")
	})
}

func TestIgnoreUnreachableGoesOn(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.tasks("{ping: , ignore_unreachable: true, register: r, " + down + "}, assert: {that: [r is unreachable, r is not failed]}"))
	l.expect(l.results(), "ping=rescued assert=ok")
	l.fails("no way in", l.tasks("{ping: , ignore_errors: true, "+down+"}"))
}

func TestOtherHostsSeeThatOneWasUnreachable(t *testing.T) {
	l := newLab(t, "a", "down")
	l.fails("no way in", l.tasks("{ping: , register: r}, assert: {that: [hostvars.down.r is unreachable, ansible_play_hosts | length == 1]}"))
	l.expect(l.results(), "ping=ok assert=ok")
}

func TestFailedWhenExcusesARefusalOfSudoUnlessThePasswordIsWrong(t *testing.T) {
	l := newLab(t, "a")
	refusal := &program.Refusal{Err: errDown, Cause: errors.New("sudo has refused"), Stderr: "not in sudoers"}
	l.onStep = func(*program.Step, program.Lookahead, *program.Outcome) error { return refusal }
	const tasks = "{ping: , failed_when: false, register: r}, debug: {msg: '{{ r.rc }} {{ r.module_stderr }}'}"
	l.expect(saidBy(l, tasks), "1 not in sudoers")
	refusal.Password = true
	l.fails("sudo has refused", l.tasks(tasks))
}
