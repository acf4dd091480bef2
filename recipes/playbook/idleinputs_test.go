package playbook_test

import (
	"strings"
	"testing"
)

// JOB stands for a template that reads an input, which differs between the plan and its run.
var flowsOfInputs = []struct {
	name, play string
	pinned     bool
}{
	{"debug", `tasks: [{name: Show the job, debug: {msg: "job JOB"}}]`, false},
	{"key=value", `tasks: [{ansible.builtin.debug: "msg=JOB"}]`, false},
	{"unread register", `tasks: [{debug: {msg: "JOB"}, register: shown}]`, false},
	{"play variable", `vars: {id: "JOB"}` + "\n" + `tasks: [{name: Show the id, debug: {var: id}}]`, false},
	{"set_fact", `tasks: [{set_fact: {id: "JOB", port: 80}}, {debug: {var: id}}, {command: "echo {{ port }}"}]`, false},
	{"success_msg", `tasks: [{assert: {that: [true], success_msg: "JOB"}}]`, false},
	{"handler", `tasks: [{command: "true", notify: say}]` + "\n" + `handlers: [{name: say, debug: {msg: "JOB"}}]`, false},
	{"beside hostvars", `vars: {id: "JOB"}` + "\n" + `tasks: [{debug: {var: id}}, {command: "echo {{ hostvars['a'].dir }}"}]`, false},

	{"registered debug", `tasks: [{debug: {msg: "JOB"}, register: shown}, {command: "echo {{ late.stdout }} {{ shown.msg }}"}]`, true},
	{"used set_fact", `tasks: [{set_fact: {id: "JOB"}}, {set_fact: "next={{ id }}"}, {command: "echo {{ late.stdout }} {{ next }}"}]`, true},
	{"condition", `vars: {id: "JOB"}` + "\n" + `tasks: [{debug: {var: id}}, {command: "true", when: "late.stdout == id"}]`, true},
	{"condition of set_fact", `vars: {id: "JOB"}` + "\n" + `tasks: [{set_fact: {go: 1}, when: "id == late.stdout"}, {command: "true", when: go is defined}]`, true},
	{"assertion", `vars: {id: "JOB"}` + "\n" + `tasks: [{assert: {that: ["id != late.stdout"]}}]`, true},
	{"changed_when", `tasks: [{debug: {msg: "JOB"}, changed_when: "_task.result.msg == late.stdout"}]`, true},
	{"hostvars", `tasks: [{set_fact: {id: "JOB"}}, {command: "echo {{ hostvars['a'][late.stdout] }}"}]`, true},
	{"template", `tasks: [{set_fact: {id: "JOB"}}, {template: {src: id.j2, dest: "{{ dir }}/id"}}]`, true},
	{"rescue", `vars: {id: "JOB"}` + "\n" + `tasks: [{debug: {var: id}}, {block: [{command: "true"}], rescue: [{command: "echo {{ id }}"}]}]`, true},
	{"role parameter", `vars: {id: "JOB"}` + "\n" + `roles: [{role: app, debug: "{{ id }}"}]`, true},
	{"condition of a role", `vars: {id: "JOB"}` + "\n" + `roles: [{role: app, debug: true, when: id != late.stdout}]`, true},
	{"merge_variables", `vars: {app__id: "JOB"}` + "\n" + `tasks: [{debug: {var: app__id}}, {command: "echo {{ late.stdout or lookup('community.general.merge_variables', '__id$') }}"}]`, true},
	{"pipe", `vars: {id: "JOB"}` + "\n" + `tasks: [{debug: {msg: "{{ lookup('pipe', 'true ' ~ id) }}"}}]`, true},
}

func TestPlanPinsOnlyInputsThatCanReachAChange(t *testing.T) {
	inputs := []struct {
		template, name string
		set            func(l *lab, text string)
	}{
		{"{{ lookup('env', 'CI_JOB_ID') }}", "environment variable CI_JOB_ID", func(l *lab, text string) { l.Setenv("CI_JOB_ID", text) }},
		{"{{ lookup('file', 'build.txt') }}", "file build.txt", func(l *lab, text string) { l.write("build.txt", text) }},
		{"{{ pipeline }}", "variable pipeline", func(l *lab, text string) {
			l.write("group_vars/all.yml", "pipeline: p"+text)
			l.load()
		}},
	}
	for _, flow := range flowsOfInputs {
		for _, input := range inputs {
			t.Run(flow.name+"/"+input.name, func(t *testing.T) {
				l := newSerialLab(t, "a")
				if flow.name == "template" {
					l.write("templates/id.j2", "{{ late.stdout }} {{ id }}")
				}
				l.write("roles/app/tasks/main.yml", `[{command: "echo {{ late.stdout }} {{ debug }}"}]`)
				book := l.play("\npre_tasks: [{command: echo dir, register: late}]\n" + strings.ReplaceAll(flow.play, "JOB", input.template))
				input.set(l, "1")
				made := l.pinned(book)
				input.set(l, "2")
				if flow.pinned {
					l.refuses(input.name+" has changed", made, book)
					return
				}
				if _, has := made.Pins.Inputs[input.name]; has {
					t.Error("the plan pins the input")
				}
				made.Pins.Inputs[input.name] = "the digest of an earlier version"
				l.must(l.applyPlan(made, book))
			})
		}
	}
}

func TestPlanPinsAPrintedInputThatIsAlsoReadByAComputedName(t *testing.T) {
	l := newSerialLab(t, "a")
	book := l.play(`
tasks:
  - debug: {msg: "{{ lookup('env', 'APP_URL') }}"}
  - {command: echo 2, register: late}
  - command: echo {{ late.stdout }} {{ lookup('env', 'APP_' ~ 'URL') }}`)
	t.Setenv("APP_URL", "reviewed")
	made := l.pinned(book)
	t.Setenv("APP_URL", "other")
	l.refuses("environment variable APP_URL has changed", made, book)
}
