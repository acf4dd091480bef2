package playbooktest

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// hardenedPackages are installed on a hardened host.
var hardenedPackages = []string{"acl", "netcat-openbsd", "opendoas", "python3"}

// harden runs in a new container, which is both the control node and the host. The login is ops.
// ann needs her password for sudo, and root can log in too. $1 is the shared directory.
const harden = `set -e
ssh-keygen -q -t ed25519 -N '' -f "$1/key"
for user in ops ann; do useradd --create-home --shell /bin/bash $user; done
echo ann:ann-word | chpasswd
for home in /home/ops /home/ann /root; do
	mkdir -p $home/.ssh && cp "$1/key.pub" $home/.ssh/authorized_keys && chown -R --reference=$home $home/.ssh
done
echo "127.0.0.1 $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >"$1/known_hosts"
printf 'HostName 127.0.0.1\nIdentityFile %s/key\nUserKnownHostsFile %s/known_hosts\n' "$1" "$1" | tee "$1/ssh_config" >/root/.ssh/config
sed -i /SendEnv/d /etc/ssh/ssh_config

cat >/etc/sudoers.d/hardened <<END
Defaults requiretty, umask=0027, secure_path="/usr/sbin:/usr/bin:/sbin:/bin"
ops ALL=(ALL) NOPASSWD: ALL
ann ALL=(ALL) ALL
END
echo 'permit nopass ops' >/etc/doas.conf
printf '* hard core 0\n* soft nofile 900\nroot soft nofile 901\n' >/etc/security/limits.d/hardened.conf
sed -i 's/^UMASK.*/UMASK 027/' /etc/login.defs
echo 'session optional pam_umask.so nousergroups' | tee -a /etc/pam.d/common-session >>/etc/pam.d/common-session-noninteractive
mount -o remount,bind,noexec /tmp
systemctl restart ssh`

// Hardened returns the cases as they run on a hardened host, over SSH and with become. What Ansible
// reports there is in NAME.hardened.recorded, unless it is the same as elsewhere. Cases with
// the option hardened or local are left out.
func Hardened(cases []Case) []Case {
	cases = slices.DeleteFunc(slices.Clone(cases), func(c Case) bool { return c.hardened || c.local })
	for i := range cases {
		c := &cases[i]
		c.Container, c.hardened, c.moved, c.current = true, true, true, !c.old
	}
	return cases
}

// harden prepares the container for [Hardened] and the option hardened.
func (m machine) harden(t testing.TB) {
	t.Helper()
	words := slices.Concat(m.enter, []string{"env", "-i", "PATH=" + searchPath, "sh", "-c", harden, "sh", m.shared})
	if out, err := exec.CommandContext(t.Context(), words[0], words[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("hardening the container: %v\n%s", err, out)
	}
	config, err := os.ReadFile(m.sshConfig())
	must(t, err)
	proxy := "ProxyCommand " + strings.Join(m.enter, " ") + " nc -N %h %p\n"
	must(t, os.WriteFile(m.sshConfig(), append(config, proxy...), 0o600))
}

func (m machine) sshConfig() string { return filepath.Join(m.shared, "ssh_config") }

// dialer reaches the sshd of a hardened container.
func (m machine) dialer() transport.Dialer {
	return &sshx.Dialer{Config: &sshx.Config{File: m.sshConfig()}}
}

// settings returns the variables that configure both Ansible and hrun for a case.
func (c Case) settings() map[string]string {
	switch {
	case c.moved:
		return map[string]string{"ANSIBLE_REMOTE_USER": "ops", "ANSIBLE_BECOME": "true"}
	case c.hardened:
		return map[string]string{"ANSIBLE_REMOTE_USER": "ops"}
	}
	return nil
}

func (c Case) hardenedRecordingFile() string {
	return filepath.Join(filepath.Dir(c.path), c.Name+".hardened.recorded")
}

// write stores a recording.
func (c Case) write(t testing.TB, r recording) {
	t.Helper()
	if c.moved {
		must(t, os.RemoveAll(c.hardenedRecordingFile()))
		if readRecording(t, c).ran().String() != r.ran().String() {
			must(t, os.WriteFile(c.hardenedRecordingFile(), []byte(heading+r.String()), 0o644))
		}
		return
	}
	must(t, os.WriteFile(c.recordingFile(), []byte(heading+r.String()), 0o644))
}
