package interp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/program"
)

// foreseen applies a play, and returns the steps that a lookahead names during the change "first" of
// host a, each as its last word and its confidence.
func foreseen(l *lab, play string) string {
	var all []string
	asked := false
	l.onStep = func(s *program.Step, ahead program.Lookahead, _ *program.Outcome) error {
		if strings.Contains(s.Title, "first") && !asked {
			asked = true
			ahead(true, naming(&all))
		}
		return nil
	}
	_, _ = l.try(applies, l.play("\n"+play)) // some of the plays fail
	return strings.Join(all, " ")
}

// naming notes each step, and says that it would change the host.
func naming(all *[]string) program.Speculate {
	confidences := map[program.Confidence]string{program.Speculative: "speculative", program.Likely: "likely", program.Certain: "certain"}
	return func(s *program.Step, how program.Confidence) (program.Outcome, error) {
		words := strings.Fields(s.Task.String())
		*all = append(*all, words[len(words)-1]+"="+confidences[how])
		return program.Outcome{Changed: true, Planned: true}, nil
	}
}

const (
	first = "{name: first, command: echo, register: r}"
	next  = "command: echo next"
)

func TestLookaheadGoesOnWhereTheWalkerIs(t *testing.T) {
	forEach(t, "a", map[string]example{
		"list":                   {"tasks: [" + first + ", " + next + "]", "next=certain"},
		"loop":                   {"tasks: [{name: first, command: 'echo {{ item }}', loop: [1, 2, 3]}, " + next + "]", "2=certain 3=certain next=certain"},
		"block":                  {"tasks: [{block: [" + first + "], rescue: [command: echo no], always: [command: echo always]}, " + next + "]", "always=certain next=certain"},
		"include":                {"tasks: [{include_tasks: roles/r/tasks/main.yml, loop: [1, 2]}, " + next + "]", "echo=certain next=certain"},
		"role":                   {"roles: [r]\ntasks: [" + next + "]", "next=likely"},
		"section":                {"pre_tasks: [" + first + "]\npost_tasks: [" + next + "]", "next=likely"},
		"notified":               {"tasks: [{name: first, command: echo, notify: h}]\nhandlers: [{name: idle, command: echo idle}, {name: h, " + next + "}]", "next=likely"},
		"handlers":               {"tasks: [{command: echo, notify: [first, h]}]\nhandlers: [" + first + ", {name: h, " + next + "}]", "next=likely"},
		"always after a failure": {"tasks: [{block: [fail: ], always: [" + first + ", command: echo always]}, " + next + "]", "always=certain"},
		"rescue":                 {"tasks: [{block: [fail: , command: echo no], rescue: [" + first + "]}, " + next + "]", "next=certain"},
		"up to end_host":         {"tasks: [{block: [" + first + ", meta: end_host]}, " + next + "]", ""},
	}, func(l *lab, play string) string {
		l.write("roles/r/tasks/main.yml", "["+first+"]")
		return foreseen(l, play)
	})
}

func TestLookaheadSpeculatesPastUnknownValuesAndEndsWhereObservationsDo(t *testing.T) {
	forEach(t, "a", map[string]example{
		"known condition":   {"{command: echo no, when: r is not changed}", "next=certain"},
		"unknown condition": {"{stat: {path: /x}, when: r.rc == 0}", "/x=speculative next=likely"},
		"unknown argument":  {"stat: {path: /x, follow: '{{ r.rc == 0 }}'}", "/x=speculative next=likely"},
		"and a wrong one":   {"stat: {follow: '{{ r.rc == 0 }}', path: /x, get_mime: '{{ typo }}'}", "next=likely"},
		"unknown end":       {"{meta: end_host, when: r.rc == 1}", "next=likely"},
		"failure":           {"fail: ", "next=likely"},
		"delegate":          {"{stat: {path: /x}, delegate_to: localhost}", "next=likely"},
		"another user":      {"{command: echo app, become: true, become_user: app}", "app=likely next=likely"},
		"another shell":     {"{command: echo root, become: true}", ""},
		"pause":             {"pause: {seconds: 1}", ""},
		"prompt":            {"pause: ", ""},
		"wait":              {"wait_for: {path: /x}", ""},
		"reset_connection":  {"meta: reset_connection", ""},
		"refresh_inventory": {"meta: refresh_inventory", ""},
		"lookup that acts":  {`{debug: {msg: "{{ lookup('pipe', 'true') }}"}, when: r.rc == 1}`, ""},
	}, func(l *lab, task string) string { return foreseen(l, "tasks: ["+first+", "+task+", "+next+"]") })
}

func TestLookaheadIsNotCertainWhereOtherHostsMatter(t *testing.T) {
	forEach(t, "a b", map[string]example{
		"nowhere":             {first + ", " + next + "]", "next=certain"},
		"max_fail_percentage": {first + ", " + next + "]\nmax_fail_percentage: 0", "next=likely"},
		"fatal task":          {"{name: first, command: echo, any_errors_fatal: true}, " + next + "]", "next=likely"},
		"later fatal task":    {first + ", {" + next + ", any_errors_fatal: true}]", "next=likely"},
		"run_once":            {first + ", {" + next + ", run_once: true}]", "next=likely"},
		"throttle":            {first + ", {" + next + ", throttle: 1}]", "next=likely"},
		"rescue":              {"{block: [" + first + "], rescue: [debug: ]}, " + next + "]", "next=likely"},
		"later rescue":        {first + ", {block: [debug: ], rescue: [debug: ]}, " + next + "]", "next=likely"},
		"hostvars":            {first + ", debug: {var: hostvars.b.dir}, " + next + "]", "next=likely"},
		"ansible_play_hosts":  {first + ", debug: {var: ansible_play_hosts}, " + next + "]", "next=likely"},
		"ansible_play_batch":  {first + ", debug: {var: ansible_play_batch}, " + next + "]", "next=likely"},
		"result of an edit":   {"{name: first, copy: {content: x, dest: '{{ dir }}/x'}, register: r}, {" + next + ", when: r is changed}]", "next=speculative"},
		"later result":        {first + ", {debug: , register: r}, {" + next + ", when: r is not changed}]", "next=speculative"},
		"result of a skip":    {first + ", {debug: , when: false, register: r}, {" + next + ", when: r is skipped}]", "next=certain"},
	}, func(l *lab, tasks string) string { return foreseen(l, "tasks: ["+tasks) })
}

func TestOnlyLoopsAreCertainForAnObserver(t *testing.T) {
	l := newLab(t, "a")
	l.observer = observe.Nothing{}
	l.expect(foreseen(l, "tasks: [{name: first, command: 'echo {{ item }}', loop: [1, 2]}, "+next+"]"), "2=certain next=likely")
}

func TestSpeculatedReplyDecidesOnlyByWhatTheHostVerifies(t *testing.T) {
	forEach(t, "a", map[string]example{
		"output": {"r.stdout == 'guess'", "next=certain"},
		"status": {"r.rc == 1", ""},
		"time":   {"r.delta != ''", "next=speculative"},
	}, func(l *lab, condition string) string {
		var all []string
		l.onStep = func(s *program.Step, _ program.Lookahead, _ *program.Outcome) error {
			if !s.Ordering().ReadOnlyCommand {
				return nil
			}
			s.Ordering().Relookahead(func(again *program.Step, how program.Confidence) (program.Outcome, error) {
				if again.ID == s.ID {
					return program.Outcome{Changed: true, Speculated: true, Stdout: "guess"}, nil
				}
				return naming(&all)(again, how)
			})
			return nil
		}
		l.apply(l.tasks(`{command: echo, register: r, changed_when: false, failed_when: r.rc > 1}, {` + next + `, when: "` + condition + `"}`))
		return strings.Join(all, " ")
	})
}

func TestLookaheadHasNoEffects(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
handlers: [{name: never, fail: }]
tasks:
- ` + first + `
- when: r.rc == 1
  block:
  - {` + echo("never") + `, notify: never}
  - add_host: {name: never, groups: added}
  - set_fact: {never: true}
  - debug: {var: warns}
  - debug: {msg: "{{ lookup('password', dir ~ '/never') }}"}
- assert: {that: [never is undefined, groups.added is undefined]}`))
	l.expect(fmt.Sprint(l.results(), l.read("a/log"), l.read("a/never"), l.records(), l.Warnings), "first=changed assert=ok[]")
}
