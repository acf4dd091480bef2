package interp_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

const restart = `
handlers:
- {name: restart, shell: "echo restart >>{{ dir }}/log; test ! -e {{ dir }}/broken"}`

// The task gate fails until the file "fixed" exists.
const (
	gate      = `{name: gate, command: "test -e {{ dir }}/fixed", changed_when: false}`
	writeConf = `{copy: {content: x, dest: "{{ dir }}/conf"}, notify: restart, register: conf}`
	writeBoth = `{copy: {content: x, dest: "{{ dir }}/{{ item }}"}, loop: [one, two], notify: restart, register: conf}`
)

// records returns the names and the notes of the handlers that are pending on host a.
func (l *lab) records() (text string) {
	for _, name := range slices.Sorted(maps.Keys(l.pending["a"])) {
		text += name + "\n" + strings.Join(l.pending["a"][name], "\n")
	}
	return text
}

func TestHandlersRunOnceInTheOrderOfTheirDefinition(t *testing.T) {
	const handlers = `
handlers:
- {name: one, debug: {msg: one}, listen: both}
- {name: two, debug: {msg: two}, listen: both}
- {name: back, debug: {msg: back}, changed_when: true, notify: one}`
	forEach(t, "a", map[string]example{
		"by name":                {"tasks: [{command: echo, notify: [two, one]}, {command: echo, notify: two}]", "one; two"},
		"by topic":               {"tasks: [{command: echo, notify: both}]", "one; two"},
		"only after changes":     {"tasks: [{ping: , notify: one}, {command: 'false', ignore_errors: true, notify: two}]", ""},
		"after each section":     {"pre_tasks: [{command: echo, notify: two}]\ntasks: [{command: echo, notify: both}]", "two; one; two"},
		"at a flush":             {"tasks: [{command: echo, notify: one}, meta: flush_handlers, debug: {msg: task}]", "one; task"},
		"an earlier handler":     {"tasks: [{command: echo, notify: back}]", "back; one"},
		"any item of a loop":     {"tasks: [{ping: , loop: [one, two], changed_when: item == 'one', notify: '{{ item }}'}]", "one; two"},
		"no unchanged loop":      {"tasks: [{ping: , loop: [one, none], notify: '{{ item }}'}]", ""},
		"no skipped item":        {"tasks: [{command: echo, loop: [one, two], when: item == 'two', notify: '{{ item }}'}]", "two"},
		"despite a failed loop":  {"tasks: [{command: echo, notify: one}, {command: '{{ item }}', loop: [echo, 'false'], ignore_errors: true, notify: both}]", "one"},
		"not at a skipped flush": {"tasks: [{command: echo, notify: one}, {meta: flush_handlers, when: false}, debug: {msg: task}]", "task; one"},
	}, func(l *lab, play string) string {
		return l.apply(l.play(handlers+"\n"+play)).said("a") + l.records()
	})
}

func TestHandlersThatNotifyEachOtherFail(t *testing.T) {
	l := newLab(t, "a")
	l.fails("keep notifying each other", l.play(`
tasks: [{command: echo, notify: one}]
handlers: [{name: one, debug: , changed_when: true, notify: two}, {name: two, debug: , changed_when: true, notify: one}]`))
}

func TestNotifiedHandlerFailsWithoutItsVariable(t *testing.T) {
	l := newLab(t, "a")
	l.fails("nosuch", l.play(`
tasks:
- {command: "true", notify: restart}
handlers:
- {name: restart, command: "echo {{ nosuch }}"}`))
}

const restartEach = `
handlers: [{name: restart one, shell: "echo one >>{{ dir }}/log"}, {name: restart two, shell: "echo two >>{{ dir }}/log"}]`

func TestHandlersOfUnchangedItemsAreCheckedAndSurvive(t *testing.T) {
	l := newLab(t, "a")
	l.write("a/one", "x")
	site := l.play(`
tasks: [{copy: {content: x, dest: "{{ dir }}/{{ item }}"}, loop: [one, two], notify: "restart {{ item }}"}, ` + gate + "]" + restartEach)
	l.check(site)
	l.expect(l.results(), "copy (item=one)=ok copy (item=two)=planned gate=ok restart one=planned restart two=planned")
	l.fails("gate", site)
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "one two")
}

func TestFailedLoopLeavesHandlersPendingOnlyIfTheRunFails(t *testing.T) {
	t.Parallel()
	for fixed, want := range map[string]string{"before": "", "after": "one"} {
		t.Run(fixed, func(t *testing.T) {
			l := newLab(t, "a")
			site := l.play(`
tasks:
- {copy: {content: x, dest: "{{ dir }}/{{ item }}"}, loop: [one, no/such/two], notify: restart one, ignore_errors: true}
- ` + gate + restartEach)
			if fixed == "after" {
				l.fails("gate", site)
			}
			l.write("a/fixed", "")
			l.apply(site)
			l.expect(l.read("a/log")+l.records(), want)
		})
	}
}

func TestUnchangedItemNeedsItsHandlerIfAnotherChanges(t *testing.T) {
	l := newLab(t, "a")
	l.write("a/three", "x")
	site := l.play(`
tasks: [{copy: {content: x, dest: "{{ dir }}/{{ item }}"}, loop: [three, one], notify: "restart {{ item }}"}]` + restartEach)
	l.fails(`no handler has the name or the topic "restart three"`, site)
	l.apply(site)
	l.expect(l.read("a/log"), "one")
}

func TestNotificationChoosesAmongHandlers(t *testing.T) {
	const notifies = "tasks: [{command: echo, notify: h}]\n"
	forEach(t, "a", map[string]example{
		"the first of a name":            {notifies + "handlers: [{name: h, debug: {msg: one}}, {name: h, debug: {msg: two}}]", "one"},
		"the play's before a role's":     {notifies + "roles: [r]\nhandlers: [{name: h, debug: {msg: play}}]", "play"},
		"an included role's before both": {"tasks: [include_role: {name: r}, {command: echo, notify: h}]\nhandlers: [{name: h, debug: {msg: play}}]", "role"},
		"with the name of its role":      {"roles: [r]\ntasks: [{command: echo, notify: 'r : h'}]\nhandlers: [{name: h, debug: }]", "role"},
		"a computed name":                {notifies + "handlers: [{name: '{{ n }}', vars: {n: h}, debug: {msg: one}}]", "one"},
		"one listener of a name":         {notifies + "handlers: [{name: x, listen: h, debug: {msg: one}}, {name: x, listen: h, debug: {msg: two}}]", "one"},
		"all listeners without one":      {notifies + "handlers:\n- {listen: h, debug: {msg: one}}\n- {listen: h, debug: {msg: two}}", "one; two"},
		"both name and topic":            {notifies + "handlers: [{listen: h, debug: {msg: one}}, {name: h, debug: {msg: two}}]", "one; two"},
		"in a block":                     {notifies + "handlers: [block: [{name: h, debug: {msg: one}}, {name: x, debug: }]]", "one"},
		"whatever its tags":              {notifies + "handlers: [{name: h, debug: {msg: one}, tags: never}]", "one"},
	}, func(l *lab, play string) string {
		l.write("roles/r/handlers/main.yml", "[{name: h, debug: {msg: role}}]")
		return l.apply(l.play("\n"+play)).said("a") + l.records()
	})
}

func TestRescueAroundAFlushTakesTheFailureOfAHandler(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks: [{block: [{command: echo, notify: h}, meta: flush_handlers], rescue: [set_fact: {fixed: true}]}]
handlers: [{name: h, fail: , when: fixed is undefined}]`))
	l.expect(l.results(), "command=changed h=rescued set_fact=ok")
}
