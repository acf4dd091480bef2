package interp_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestLabelThatCannotBeEvaluatedOnlyWarns(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- {debug: {}, loop: [1], loop_control: {label: "{{ absent }}"}, register: r}
- {assert: {that: "'absent' in r.results[0].warnings[0]"}}`))
}

func TestRegisterMappingInALoop(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
vars: {sum: 100}
tasks:
- debug: {msg: "{{ item }}"}
  loop: [5, 6, 7, 8]
  when: _task.result.msg | default(0) != 5
  changed_when: count == 3
  loop_control: {break_when: _task.result is changed}
  register:
    twice: count * 2
    count: _task.loop_result.results | length
    last: item
    whole: _task.polymorphic_result
- {debug: {}, register: {sum: sum + 1}}
- assert:
    that:
    - "[twice, count, last, sum] == [6, 3, 7, 101]"
    - whole is changed and whole.results[1] is skipped`))
}

func TestLoopsLeaveOutOmittedItems(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
vars: {all: [a, "{{ nope | default(omit) }}"]}
tasks:
- {shell: "echo '<{{ item }}>' >>{{ dir }}/log", loop: "{{ all }}"}
- {shell: "echo '<{{ item }}>' >>{{ dir }}/log", with_items: ["{{ omit }}", b]}`))
	l.expect(l.read("a/log"), "<a> <b>")
}

func TestLongLoopOverSetFactKeepsWhatThePlayCanSee(t *testing.T) {
	l := newLab(t, "a", "b")
	l.apply(l.play(`
tasks:
- {set_fact: {all: "{{ all | default([]) + [item] }}"}, loop: "{{ range(40) | list }}", register: r}
- {set_fact: {"v{{ item % 3 }}": "{{ item }}"}, loop: "{{ range(40) | list }}", run_once: true}
- {set_fact: {sum: "{{ sum | default(0) + item }}"}, loop: "{{ range(40) | list }}", run_once: true}
- assert: {that: ["r.results[1].ansible_facts.all == [0, 1]", "[v0, v1, v2] == [39, 37, 38]", "sum == 780"]}
- block: [{set_fact: {x: "{{ 1 // (39 - item) }}"}, loop: "{{ range(40) | list }}"}]
  rescue: [{assert: {that: "ansible_failed_result.results[0].ansible_facts.x == 0"}}]`))
}

func TestLoopRegistersASummary(t *testing.T) {
	forEach(t, "a", map[string]example{
		"one change":        {"loop: [1, 2], changed_when: item == 1", "[True, False, False, 2, 'All items completed']"},
		"one failure":       {"loop: [1, 2], failed_when: item == 1", "[False, False, True, 2, 'One or more items failed']"},
		"one skip":          {"loop: [1, 2], when: item == 1", "[False, False, False, 2, 'All items completed']"},
		"all skipped":       {"loop: [1, 2], when: false", "[False, True, False, 2, 'All items skipped']"},
		"no items":          {"loop: []", "[False, True, False, 0, 'No items in the list']"},
		"break":             {"loop: [1, 2, 3], loop_control: {break_when: item == 2}", "[False, False, False, 2, 'All items completed']"},
		"broken break_when": {"loop: [1, 2, 3], loop_control: {break_when: typo}", "[False, False, True, 2, 'One or more items failed']"},
	}, func(l *lab, loop string) string {
		return saidBy(l, "{ping: , register: r, ignore_errors: true, "+loop+`},
  debug: {msg: "{{ [r.changed, r.skipped, r is failed, r.results | length, r.msg | default(r.skipped_reason)] }}"}`)
	})
}

func TestExtendedLoopKnowsItsPlace(t *testing.T) {
	l := newLab(t, "a")
	got := saidBy(l, `{debug: {msg: "{{ i }} {{ ansible_loop | dictsort | map('join', '=') | join(' ') }}"}, loop: [p, q],
  loop_control: {extended: true, extended_allitems: false, index_var: i}}`)
	l.expect(got, "0 first=True index=1 index0=0 last=False length=2 nextitem=q revindex=2 revindex0=1; "+
		"1 first=False index=2 index0=1 last=True length=2 previtem=p revindex=1 revindex0=0")
}

func TestLoopPausesOnlyBetweenItemsAndNotInACheck(t *testing.T) {
	l := newLab(t, "a")
	site := l.tasks("{ping: , loop: [1, 2, 3], loop_control: {pause: 2}}")
	l.expect(fmt.Sprint(l.apply(site).pauses, l.check(site).pauses), "[2s 2s] []")
}

func TestTitleOfAnItemHasItsLabel(t *testing.T) {
	forEach(t, "a", map[string]example{
		"item":      {"{ping: , loop: [[1, x]]}", "ping (item=[1, 'x'])=ok"},
		"label":     {"{ping: , loop: [{name: x}], loop_control: {label: '{{ item.name }}'}}", "ping (item=x)=ok"},
		"long":      {`{ping: , loop: ["{{ 'x' * 101 }}"]}`, "ping (item=" + strings.Repeat("x", 100) + "…)=ok"},
		"no_log":    {"{ping: , loop: [x], no_log: true}", "ping=ok"},
		"just fits": {`{ping: , loop: ["{{ 'x' * 100 }}"]}`, "ping (item=" + strings.Repeat("x", 100) + ")=ok"},
	}, resultsOf)
}

func TestLongLoopOverSetFactDropsTheFactsThatNothingCanRead(t *testing.T) {
	l := newLab(t, "a")
	got := saidBy(l, `{set_fact: {kept: "{{ _task.loop_result.results | selectattr('ansible_facts', 'defined') | length }}"},
  loop: "{{ range(40) | list }}"}, debug: {var: kept}`)
	l.expect(got, "kept: 32")
}
