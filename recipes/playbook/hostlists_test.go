package playbook_test

import "testing"

func TestCheckDoesNotKnowWhoIsLeftAfterAWaitingEndHost(t *testing.T) {
	l := newLab(t, "a", "b")
	l.check(l.play(`
tasks:
- {name: ask, command: date, register: now}
- {meta: end_host, when: "inventory_hostname == 'b' and now.rc == 0"}
- {name: all, debug: {var: ansible_play_hosts_all}}
- {name: left, debug: {var: ansible_play_hosts}}`))
	l.expect(l.results(), "ask=planned all=ok left=waiting")
}
