package labtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// On runs a script, which must succeed, as root on a machine. It uses OpenSSH,
// so that observations do not depend on the code under test.
func (l *Lab) On(t testing.TB, machine, script string) string {
	t.Helper()
	out, err := l.Try(t, machine, script)
	if err != nil {
		t.Fatalf("%s: %s: %v\n%s", machine, script, err, out)
	}
	return out
}

// Try is like On, for a script that may fail.
func (l *Lab) Try(t testing.TB, machine, script string) (string, error) {
	t.Helper()
	// The connection is kept for a while, but not through a crash: the keepalives end it.
	shared := l.sshConfig(t, "ssh_config", "ConnectTimeout 10", "ServerAliveInterval 2", "ServerAliveCountMax 2",
		"ControlMaster auto", "ControlPath "+l.Beside("%n"), "ControlPersist 5m")
	return ssh(t, 2*time.Minute, script, "-F", shared, machine, "sudo", "sh", "-s")
}

// AsUser is like [Lab.Try], but runs the script as the user debian, over a new
// connection, and with enough patience for an emulated machine.
func (l *Lab) AsUser(t testing.TB, machine, script string) (string, error) {
	t.Helper()
	return ssh(t, 10*time.Minute, "", "-F", l.sshConfig(t, "ssh_config_user"), machine, script)
}

func ssh(t testing.TB, limit time.Duration, input string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, "ssh", args...)
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// sshConfig writes a configuration file for ssh unless it exists, and returns its path.
func (l *Lab) sshConfig(t testing.TB, name string, options ...string) string {
	t.Helper()
	path := l.Beside(name)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	key, err := Login(l.Dir, "debian")
	if err != nil {
		t.Fatal(err)
	}
	config := fmt.Sprintf(`Host busybox
  HostName 127.0.0.1
  Port %[3]s
  ProxyCommand none
Host *
  User debian
  IdentityFile %[1]s
  IdentitiesOnly yes
  UserKnownHostsFile %[2]s/.hrun/known_hosts
  StrictHostKeyChecking yes
  LogLevel ERROR
  BatchMode yes
  %[5]s
  ProxyCommand ssh -F %[4]s -W %%h:%%p busybox
`, key, l.Dir, l.Port, path, strings.Join(options, "\n  "))
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
