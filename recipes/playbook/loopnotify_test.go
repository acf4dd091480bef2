package playbook_test

import "testing"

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
