//go:build lab

package lockout_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// testDependentCommands undoes plays that switch between the login user and root.
func (s site) testDependentCommands(t *testing.T) {
	s.write(t, "hosts", hostLine+"\n")
	defer s.write(t, "hosts", hostLine+" ansible_become=true\n")
	s.Sh("box", `printf '[Service]\nExecStart=sleep infinity\n' >/run/systemd/system/app.service && systemctl daemon-reload &&
echo 'Defaults:admin logfile=/run/admin.log' >/etc/sudoers.d/log`)
	apply := func(state, tasks string) string {
		s.write(t, "site.yml", "- hosts: box\n  gather_facts: false\n  tasks:"+strings.ReplaceAll(tasks, "STATE", state))
		return s.hrun(t, 0, "apply", "site.yml")
	}
	want := func(state string, files sh.Script) {
		t.Helper()
		if got := s.Sh("box", "cd ~admin && sort -u "+files); strings.TrimSpace(got) != state {
			t.Errorf("%s: got %q, want %s", files, got, state)
		}
	}
	const (
		asUser = `
  - {copy: {dest: ~/conf, content: STATE}, register: own}
  - {command: cp conf own, when: own is changed}`
		asRoot = `
  - {copy: {dest: /etc/app, content: STATE, backup: true}, register: conf, become: true}
  - {command: cp /etc/app loaded, when: conf is changed}
  - {service: {name: app, state: STATE}, register: app, become: true}
  - {shell: echo STATE >announced, when: app is changed}`
	)
	apply("started", asUser+asRoot)
	apply("stopped", asUser+asRoot)
	s.Sh("box", "mv /etc/sudoers.d/admins /run")
	wantText(t, s.hrun(t, 4, "undo", "last", "--yes"), "has made changes as root")
	wantText(t, s.hrun(t, 0, "undo", "last", "--check", "--partial"), "root's record cannot be read", "/home/admin/conf")
	want("stopped", "conf /etc/app")
	s.Sh("box", "mv /run/admins /etc/sudoers.d")
	s.hrun(t, 0, "undo", "last", "--yes")
	want("stopped", "own loaded announced")
	apply("started", asUser+asRoot)
	want("started", "own loaded announced")
	wantText(t, apply("started", asUser+asRoot), "No changes")

	apply("stopped", strings.Replace(asRoot, "conf is changed", "conf.backup_file is defined", 1))
	wantText(t, s.hrun(t, 2, "undo", "last", "--yes"), "the next apply would skip")

	s.Sh("box", "rm /run/admin.log")
	apply("stopped", asUser)
	s.hrun(t, 0, "undo", "last", "--yes")
	want("started", "conf")
	s.Sh("box", "! cat /run/admin.log")
}
