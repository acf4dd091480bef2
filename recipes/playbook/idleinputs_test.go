package playbook_test

import (
	"strings"
	"testing"
)

// JOB stands for a template that reads an input, which differs between the plan and its run. The packages
// dataflow and interp have the other cases.
var flowsOfInputs = []struct {
	name, play string
	pinned     bool
}{
	{"debug", `tasks: [{name: Show the job, debug: {msg: "job JOB"}}]`, false},

	{"used set_fact", `tasks: [{set_fact: {id: "JOB"}}, {set_fact: "next={{ id }}"}, {command: "echo {{ late.stdout }} {{ next }}"}]`, true},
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
