//go:build lab

// Package lockout_test locks hrun out of a real host, which then has to let it back in.
package lockout_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// site is a container with the host "box".
type site struct {
	*containertest.Containers
	within time.Duration
}

func start(t *testing.T) site {
	c := containertest.Start(t, "all: {hosts: {box: {}}, vars: {hrun_record: true}}", vm.Parameters{Packages: []string{"nftables", "iptables"}})
	c.Sh("box", `apt-get update -q && apt-get install -qy nftables && echo 'table inet mine { chain in { type filter hook input priority 5; tcp dport 9 drop; }; }' >/etc/nftables.conf &&
systemctl start nftables && echo before >/etc/motd`)
	return site{Containers: c, within: 20 * time.Second}
}

// apply runs a play as root, after a harmless change that shows whether the run is kept.
func (s site) apply(t *testing.T, tasks, handlers string) error {
	t.Helper()
	path := filepath.Join(t.TempDir(), "site.yml")
	const play = "- hosts: all\n  gather_facts: false\n  become: true\n  tasks:\n  - copy: {dest: /etc/motd, content: %q}%s\n  handlers: [%s]\n"
	text := fmt.Sprintf(play, t.Name(), strings.ReplaceAll(tasks, "\n", "\n  "), handlers)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	o := s.Options()
	o.UndoOnLockout = s.within
	o.Reporter = report.Func(func(e report.Event) {
		if e.Kind == report.Task || e.Kind == report.Host || e.Kind == report.Warning {
			t.Log(e.Time.Format(time.TimeOnly), e.Task, e.Result, e.Warning, e.Err, e.Stdout, e.Stderr)
		}
	})
	_, err := runner.New(s.Inventory, o).Apply(t.Context(), playbook.Playbook{Files: []string{path}})
	return err
}

// state logs in anew, and describes all that the plays alter, and all that hrun may leave behind.
func (s site) state() string {
	return s.Sh("box", `cat /etc/motd /etc/nftables.conf; ls /etc/sudoers.d /etc/ssh/sshd_config.d; sha256sum /etc/sudoers /etc/ssh/sshd_config
nft -s list ruleset; find /etc/systemd/system -name 'hrun-*'`)
}

func (s site) undoes(t *testing.T, tasks, handlers string) {
	t.Helper()
	before := s.state()
	err := s.apply(t, tasks, handlers)
	if runner.ExitCode(err) != 2 || !strings.Contains(err.Error(), "the host has undone the run") || !strings.Contains(err.Error(), "a new login works again") {
		t.Errorf("exit code %d: %v", runner.ExitCode(err), err)
	}
	if after := s.state(); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

func (s site) keeps(t *testing.T, tasks, handlers string) {
	t.Helper()
	if err := s.apply(t, tasks, handlers); err != nil {
		t.Error(err)
	}
	if got := s.Sh("box", "cat /etc/motd; find /etc/systemd/system -name 'hrun-*'"); got != t.Name() {
		t.Errorf("the host has %q", got)
	}
}

const (
	restartSSH    = "{name: apply, service: {name: ssh, state: restarted}}"
	reloadRules   = "{name: apply, service: {name: nftables, state: reloaded}}"
	wrongGroup    = "\n- {lineinfile: {path: /etc/ssh/sshd_config, line: AllowGroups nobody-has-it, validate: sshd -t -f %s}, notify: apply}"
	dropPort22    = "\n- {copy: {dest: /etc/nftables.conf, content: 'table inet new { chain in { type filter hook input priority 0; tcp dport 22 drop; }; }'}, notify: apply}"
	brokenSudoers = "\n- copy: {dest: /etc/sudoers, content: 'this is no rule', mode: '440'}"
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
}
