//go:build lab

// Package lockout_test locks hrun out of a real host, which then has to let it back in.
package lockout_test

import (
	"testing"
)

const (
	restartSSH    = "{name: apply, service: {name: ssh, state: restarted}}"
	reloadRules   = "{name: apply, service: {name: nftables, state: reloaded}}"
	wrongGroup    = "\n- {lineinfile: {path: /etc/ssh/sshd_config, line: AllowGroups nobody-has-it, validate: sshd -t -f %s}, notify: apply}"
	dropPort22    = "\n- {copy: {dest: /etc/nftables.conf, content: 'table inet new { chain in { type filter hook input priority 0; tcp dport 22 drop; }; }'}, notify: apply}"
	brokenSudoers = "\n- copy: {dest: /etc/sudoers, content: 'this is no rule', mode: '440'}"
	newAdmin      = `
- user: {name: admin2, password: "*"}
- ansible.posix.authorized_key: {user: admin2, key: "{{ lookup('file', 'key.pub') }}"}
- copy: {dest: /etc/sudoers.d/admin2, content: "admin2 ALL=(ALL) NOPASSWD:ALL\n", mode: "440"}`
	expireLogin = "\n- user: {name: admin, expires: 1}"
)

func TestLabLockoutIsUndone(t *testing.T) {
	s := start(t)
	t.Run("no lockout", func(t *testing.T) {
		s.keeps(t, "\n- {lineinfile: {path: /etc/ssh/sshd_config, line: MaxAuthTries 7}, notify: apply}", restartSSH)
	})
	t.Run("AllowGroups", func(t *testing.T) { s.undoes(t, wrongGroup, restartSSH) })
	t.Run("sudoers", func(t *testing.T) { s.undoes(t, brokenSudoers, "") })
	// Neither file flushes the live rules, and the rule also stops the connections that are open.
	t.Run("nftables", func(t *testing.T) { s.undoes(t, dropPort22, reloadRules) })
	t.Run("expired login", func(t *testing.T) {
		wantText(t, s.undoes(t, newAdmin+expireLogin, ""), "restored the expiry of admin", "has undone a part of the run")
	})
	t.Run("dependent commands", s.testDependentCommands)
	t.Run("undo", func(t *testing.T) {
		s.apply(t, 0, newAdmin+expireLogin, "")
		before := s.state()
		out := s.hrun(t, 2, "undo", "last", "--yes", "-e", "ansible_user=admin2")
		wantText(t, out, "has taken back the undo; a new login works again")
		s.wantState(t, before)

		s.Sh("box", "chage -E -1 admin")
		out = s.hrun(t, 0, "undo", "last", "--yes", "-e", "ansible_user=admin2")
		wantText(t, out, "only accepts the login from before the undone run (user admin,")
		s.Sh("box", "! [ -e /etc/sudoers.d/admin2 ]")
	})
}
