package sshca

import (
	"bufio"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// startAgent starts a real ssh-agent, and points SSH_AUTH_SOCK at it.
func startAgent(t *testing.T) {
	t.Helper()
	testenv.NeedPrograms(t, "ssh-agent")
	socket := filepath.Join(t.TempDir(), "s")
	cmd := exec.CommandContext(t.Context(), "ssh-agent", "-D", "-a", socket)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	if _, err := bufio.NewReader(out).ReadString('\n'); err != nil { // it prints once it listens
		t.Fatal(err)
	}
	t.Setenv("SSH_AUTH_SOCK", socket)
}

// A key that exists only in the agent signs hrun's logins and a bastion's certificate.
func TestKeyInAnAgent(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "/usr/sbin/sshd", "ssh-add")
	startAgent(t)
	h, at := machine(t)
	var ca CA
	for _, kind := range []string{"ed25519", "ecdsa", "rsa -b 2048"} {
		cmd := exec.Command("sh", "-ec", "ssh-keygen -q -N '' -f ca -t "+kind+"; ssh-add -q ca; rm ca; cat ca.pub")
		cmd.Dir = t.TempDir()
		public, err := cmd.Output()
		if err != nil {
			t.Fatal(err)
		}
		if ca, err = NewCA(sh.NewSecret("ssh-agent " + string(public))); err != nil {
			t.Fatal(err)
		}
		if err := h.Run(sh.Cmd("echo", ca.PublicKey()) + " >/etc/ssh/ca.pub; echo TrustedUserCAKeys /etc/ssh/ca.pub >>/etc/ssh/sshd_config").Err(); err != nil {
			t.Fatal(err)
		}
		if err := dial(t, at, ca); err != nil {
			t.Errorf("%s: hrun's login: %v", kind, err)
		}
		bastion := login(t, h.Root, func(l *Login) { l.Authority, l.Now = ca, time.Now() })
		bastion.Sources = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
		h.Apply(work(t, bastion)["id_ed25519-cert.pub"])
		line, err := os.ReadFile(filepath.Join(h.Root, "id_ed25519-cert.pub"))
		if err != nil {
			t.Fatal(err)
		}
		if err := logIn(at, "root", bastion.Key, string(line)); err != nil {
			t.Errorf("%s: the bastion's login: %v", kind, err)
		}
		if c, err := h.Plan(work(t, bastion)["id_ed25519-cert.pub"]); err != nil || !c.Empty() {
			t.Errorf("%s: a second run plans %v, %v", kind, c, err)
		}
	}

	if err := exec.Command("ssh-add", "-D").Run(); err != nil {
		t.Fatal(err)
	}
	for socket, want := range map[string]string{os.Getenv("SSH_AUTH_SOCK"): "ssh-add -l", "": "SSH_AUTH_SOCK is not set", h.Root + "/gone": "no such file"} {
		t.Setenv("SSH_AUTH_SOCK", socket)
		if err := dial(t, at, ca); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("socket %q: error is %v, want %q", socket, err, want)
		}
	}
}
