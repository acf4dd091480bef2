//go:build lab

package lockout_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// site has the host "box". The command logs in there as admin, and through a bastion, since firewalls let a
// forwarded port pass. The test itself uses such a port, and another user.
type site struct {
	*containertest.Containers
	binary, dir string
}

const hostLine = "box ansible_host=192.168.99.1 ansible_user=admin hrun_record=true"

func start(t *testing.T, packages ...string) site {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ssh-keygen")
	const hosts = "all: {hosts: {box: {hrun_address: 192.168.99.1/24}, gate: {hrun_address: 192.168.99.2/24}}}"
	s := site{binary: labtest.Binary(t), dir: t.TempDir()}
	s.Containers = containertest.Start(t, hosts, vm.Parameters{Packages: append(packages, "nftables", "iptables")})
	key, err := exec.Command("sh", "-c", `ssh-keygen -q -t ed25519 -N '' -f "$0" && cat "$0.pub"`, s.dir+"/key").Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, host := range []string{"box", "gate"} {
		s.Sh(host, `groupadd admins && useradd -m -p '*' -G admins admin && echo '%admins ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/admins &&
mkdir ~admin/.ssh && echo `+sh.Word(string(key))+` >~admin/.ssh/authorized_keys && chown -R admin: ~admin`)
	}
	s.Sh("box", `apt-get update -q && apt-get install -qy nftables && echo 'table inet mine { chain in { type filter hook input priority 5; tcp dport 9 drop; }; }' >/etc/nftables.conf &&
systemctl start nftables && echo before >/etc/motd`)
	gate, _ := s.Inventory.Host("gate")
	s.write(t, "ssh_config", fmt.Sprintf(`UserKnownHostsFile %[1]s/known_hosts
IdentityFile %[1]s/key
Host gate
  HostName 127.0.0.1
  Port %d
  User admin
Host 192.168.99.1
  ProxyJump gate
`, s.dir, gate.Connection.Port))
	s.write(t, "hosts", hostLine+" ansible_become=true\n")
	return s
}

func (s site) write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// hrun expects an exit code, and returns the output.
func (s site) hrun(t *testing.T, code int, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), s.binary, slices.Concat(args[:1], []string{"-i", "hosts", "--ssh-config", s.dir + "/ssh_config"}, args[1:])...)
	cmd.Dir = s.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + s.dir}
	out, err := cmd.CombinedOutput()
	t.Logf("hrun %s\n%s", strings.Join(args, " "), out)
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("want exit code %d: %v", code, err)
	}
	return string(out)
}

func guarded(args ...string) []string {
	return append(args, "--undo-on-lockout", "--lockout-timeout", "20s")
}

// apply runs a play as root, after a harmless change that shows whether the run is kept.
func (s site) apply(t *testing.T, code int, tasks, handlers string, flags ...string) string {
	t.Helper()
	const play = "- hosts: box\n  gather_facts: false\n  tasks:\n  - copy: {dest: /etc/motd, content: %q}%s\n  handlers: [%s]\n"
	s.write(t, "site.yml", fmt.Sprintf(play, t.Name(), strings.ReplaceAll(tasks, "\n", "\n  "), handlers))
	return s.hrun(t, code, append([]string{"apply", "site.yml"}, flags...)...)
}

// state logs in anew, and describes all that the plays alter, and all that hrun may leave behind. The order of
// tables and of the chains of iptables means nothing.
func (s site) state() string {
	return s.Sh("box", `exec 2>/dev/null
cat /etc/motd /etc/nftables.conf; ls /etc/sudoers.d /etc/ssh/sshd_config.d; sha256sum /etc/sudoers /etc/ssh/sshd_config /etc/ufw/*.*
grep ^admin: /etc/passwd /etc/shadow; id admin; systemctl is-active ssh.socket
nft -s list ruleset | grep -v -e '^.chain [A-Z]' -e 'policy accept' -e '^[	}]*$' | sort
for tool in iptables ip6tables iptables-legacy; do $tool-save | grep -e ^-A -e '^:.* DROP' | sed 's/ \[.*//' | sort -s -k 2,2; done
firewall-cmd --list-all; firewall-cmd --permanent --list-all
find /etc/systemd/system -name 'hrun-*'`)
}

func (s site) wantState(t *testing.T, before string) {
	t.Helper()
	if after := s.state(); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

func (s site) undoes(t *testing.T, tasks, handlers string) (output string) {
	t.Helper()
	before := s.state()
	output = s.apply(t, 2, tasks, handlers, guarded()...)
	wantText(t, output, "the host has undone", "a new login works again")
	s.wantState(t, before)
	return output
}

func (s site) keeps(t *testing.T, tasks, handlers string) {
	t.Helper()
	s.apply(t, 0, tasks, handlers, guarded()...)
	if got := s.Sh("box", "cat /etc/motd; find /etc/systemd/system -name 'hrun-*'"); got != t.Name() {
		t.Errorf("the host has %q", got)
	}
}

func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("the output lacks %q", part)
		}
	}
}
