package dataflow_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/dataflow"
)

// graphOf returns the graph of a play with some keywords, in which JOB stands for [readsInputs]. Its
// variable id has that value, too.
func graphOf(t *testing.T, keywords string) *dataflow.Graph {
	t.Helper()
	g := &dataflow.Graph{Replaced: func(action string) bool { return action == "ansible.legacy.debug" }}
	g.Tasks(parse(t, strings.ReplaceAll(`[{hosts: all, vars: {id: "JOB"}, `+keywords+`}]`, "JOB", readsInputs)))
	return g
}

func expectOfTasks(t *testing.T, want string, lists ...string) {
	t.Helper()
	for _, tasks := range lists {
		expectIdle(t, tasks, graphOf(t, "tasks: ["+tasks+"]"), want)
	}
}

func TestMessagesReachNoChange(t *testing.T) {
	expectOfTasks(t, allIdle,
		`{name: Show the job, debug: {msg: "job JOB"}}`,
		`{name: Show the id, debug: {var: id}}`,
		`ansible.builtin.debug: "msg=JOB"`,
		`{debug: , args: {var: id}}`,
		`{debug: , when: id}`,
		`{set_stats: {data: {job: "JOB"}}, when: id}`,
		`assert: {that: [true], success_msg: "JOB", fail_msg: "JOB", msg: "JOB"}`,
		`fail: "msg=JOB"`,
		`pause: {prompt: "JOB"}`,
		`{name: "Deploy JOB", command: deploy}`,
		`{command: deploy, register: id}`,
		`debug: {var: id}, command: "echo {{ hostvars['a'].dir }}"`,
	)
}

func TestAllElseInATaskCanReachAChange(t *testing.T) {
	expectOfTasks(t, noneIdle,
		`debug: {var: id}, {command: "true", when: "late.stdout == id"}`,
		`{command: deploy, args: {chdir: "JOB"}}`,
		`{command: deploy, register: {part: id}}`,
		`{command: deploy, register: "{{ id }}"}`,
		`{command: deploy, vars: "{{ id }}"}`,
		`{debug: , with_items: "{{ id }}"}`,
		`{debug: , delegate_to: "{{ id }}"}`,
		`assert: {that: ["id != late.stdout"]}`,
		`assert: that=id`,
		`{assert: {that: false}, when: id}`,
		`{fail: , when: id}`,
		`{pause: , when: id}`,
		`pause: {seconds: "{{ id }}"}`,
		`debug: {msg: "{{ lookup('pipe', 'true ' ~ id) }}"}`,
		`ansible.legacy.debug: {var: id}`, // a plugin replaces it
		`"{{ id }}"`,
		`block: "{{ id }}"`,
	)
}

func TestMessageCountsOnceATaskCanReadIt(t *testing.T) {
	expectOfTasks(t, allIdle,
		`{debug: {msg: "JOB"}, register: shown}`,
		`debug: {msg: "JOB"}, command: "echo {{ ansible_failed_result }}"`,
	)
	expectOfTasks(t, noneIdle,
		`{debug: {msg: "JOB"}, register: shown}, command: "echo {{ shown.msg }}"`,
		`{debug: , when: id, register: shown}, {command: deploy, when: shown is skipped}`,
		`{debug: {msg: "JOB"}, register: {shown: _task.result}}`,
		`{debug: {msg: "JOB"}, changed_when: "_task.result.msg == late.stdout"}`,
		`{debug: {msg: "JOB"}, failed_when: _task.result.msg}`,
		`{debug: {msg: "JOB"}, until: _task.result.msg}`,
		`fail: {msg: "JOB"}, command: "echo {{ ansible_failed_result }}"`,
		`assert: {that: false, msg: "JOB"}, command: "echo {{ ansible_failed_task }}"`,
		`{name: "JOB", command: "echo {{ ansible_failed_task.name }}"}`,
		`{name: "JOB", command: "echo {{ ansible_play_name }}"}`,
	)
}

func TestSetFactCountsOnceItsVariableDoes(t *testing.T) {
	expectOfTasks(t, allIdle,
		`set_fact: {job: "JOB", port: 80}, debug: {var: job}, command: "echo {{ port }}"`,
		`set_fact: "job={{ id }} url=x?a=b"`,
		`{set_fact: {go: 1}, when: id}`,
	)
	expectOfTasks(t, noneIdle,
		`set_fact: {job: "JOB"}, set_fact: "next={{ job }}", command: "echo {{ next }}"`,
		`{set_fact: {job: "JOB"}, register: all}, command: "echo {{ all }}"`,
		`{set_fact: {go: 1}, when: "id == late.stdout"}, {command: "true", when: go is defined}`,
		`{set_fact: , args: {go: 1}, when: id}, {command: "true", when: go is defined}`,
		`set_fact: {job: "JOB"}, command: "echo {{ hostvars['a'][late.stdout] }}"`,
		`set_fact: {app__job: "JOB"}, command: "echo {{ lookup('community.general.merge_variables', '__job$') }}"`,
	)
}

func TestSetFactCountsAtOnceIfMoreThanANameLeadsToIt(t *testing.T) {
	expectOfTasks(t, noneIdle,
		`set_fact: {job: "JOB", cacheable: true}`,
		`set_fact: {ansible_host: "JOB"}`,
		`set_fact: {"{{ name }}": "JOB"}`,
		`set_fact: " {{ id }}"`,
	)
}

func TestPrintedInputCountsIfATaskMayComputeItsName(t *testing.T) {
	for task, want := range map[string]string{
		`{command: x, with_items: [a]}`:        allIdle,
		`{command: x, with_env: [a]}`:          "file variable",
		`{command: x, with_fileglob: [a]}`:     "env variable",
		`{command: x, with_vars: [a]}`:         "env file",
		`command: "{{ lookup(plugin, 'x') }}"`: noneIdle,
	} {
		var g dataflow.Graph
		g.Tasks(parse(t, "["+task+`, debug: {msg: "`+readsInputs+`"}]`))
		expectIdle(t, task, &g, want)
	}
}

func TestEachListOfTasksIsFollowed(t *testing.T) {
	for _, key := range []string{"pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always"} {
		expectIdle(t, key, graphOf(t, key+`: [{name: say, debug: {msg: "JOB"}}]`), allIdle)
		expectIdle(t, key, graphOf(t, key+`: [command: "echo {{ id }}"]`), noneIdle)
	}
}

func TestRolesHandlersAndPromptsHaveNoMessagesInTheirNames(t *testing.T) {
	for keywords, want := range map[string]string{
		`roles: [{role: app, debug: "{{ id }}"}]`:                    noneIdle,
		`roles: [{role: app, debug: true, when: id != late.stdout}]`: noneIdle,
		`roles: [{role: app, vars: {unused: "{{ id }}"}}]`:           allIdle,
		`roles: [{name: "{{ id }}"}]`:                                noneIdle,
		`roles: ["{{ id }}"]`:                                        noneIdle,
		`roles: "{{ id }}"`:                                          noneIdle,
		`handlers: [block: [{name: "restart {{ id }}", debug: }]]`:   noneIdle,
		`vars_prompt: [{name: "{{ id }}"}]`:                          noneIdle,
		`vars_prompt: [{name: id}]`:                                  allIdle,
	} {
		expectIdle(t, keywords, graphOf(t, keywords), want)
	}
	g := graphOf(t, "")
	g.Handlers(parse(t, `[{name: "restart {{ id }}", debug: }]`))
	expectIdle(t, "a file of handlers", g, noneIdle)
}

func TestAnswerThatNothingReadsIsIdle(t *testing.T) {
	if !graphOf(t, "vars_prompt: [{name: reason}]").IdleVariable("reason") {
		t.Error("the answer can reach a change")
	}
}

func TestIdleNamesShowAnInputThatReachesNoChange(t *testing.T) {
	const usesOthers = `command: "{{ port }} {{ lookup('env', 'URL') }} {{ lookup('file', 'key.pub') }}"`
	for name, want := range map[string]bool{
		"Deploy pipeline":                              false,
		"Deploy {{ pipeline }}":                        true,
		"{{ port }} {{- (pipeline | upper) }}":         true,
		"{{ port }}":                                   false,
		"{{ now() }}":                                  false,
		"{{ lookup('ansible.builtin.env', 'BUILD') }}": true,
		"{{ lookup('env', 'URL') }}":                   false,
		"{{ lookup('file', 'ci/build.txt') }}":         true,
		"{{ lookup('file', 'ci/key.pub') }}":           false,
	} {
		g := graphOf(t, `tasks: [{name: "`+name+`", `+usesOthers+`}]`)
		if got := slices.Contains(g.IdleNames(), name); got != want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
