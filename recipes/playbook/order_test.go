package playbook_test

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/playbook"
)

// plays returns a playbook whose plays gather no facts.
func (l *lab) plays(text string) playbook.Playbook {
	return playbook.Playbook{Files: []string{l.write("site.yml", strings.ReplaceAll(text, "- hosts:", "- gather_facts: false\n  hosts:"))}}
}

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

func TestAllHostsSeeWhatChangedDuringAPause(t *testing.T) {
	l := newLab(t, "a", "b")
	site := l.play(`
tasks:
- {stat: {path: "{{ dir }}/../by-hand"}}
- pause: {prompt: go on}
- {stat: {path: "{{ dir }}/../by-hand"}, register: after}
- assert: {that: after.stat.exists}`)
	site.Ask = func(string, bool) (string, error) { return "", os.WriteFile(l.dir+"/by-hand", nil, 0o644) }
	l.apply(site)
}

func TestDelegationToAHostWhoseTaskHasFailed(t *testing.T) {
	l := newLab(t, "a", "b", "c")
	l.fails("Failed as requested", l.play(`
tasks:
- {fail: {}, when: inventory_hostname == "a"}
- {shell: "echo {{ inventory_hostname }} >>{{ hostvars.a.dir }}/log", delegate_to: a}
- {lineinfile: {path: "{{ hostvars.a.dir }}/log", line: "{{ inventory_hostname * 2 }}"}, delegate_to: a}`))
	l.expect(l.read("a/log"), "b c bb cc")
}

func TestCheckModeOfATaskLeavesNothingWaiting(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- {shell: "echo never >>{{ dir }}/log", check_mode: true, register: dry}
- {copy: {content: x, dest: "{{ dir }}/conf"}, check_mode: true, register: conf}
- {shell: "echo ran >>{{ dir }}/log", when: [dry is skipped, dry.stdout | default("") == "", conf is changed]}`))
	l.expect(l.read("a/log")+l.read("a/conf"), "ran")
}
