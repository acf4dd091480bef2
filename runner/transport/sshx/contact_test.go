package sshx_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// unvouched checks that the host got no password, and that its key is shown and
// not on record.
func (w *world) unvouched(t *testing.T, err error, key ssh.PublicKey) {
	t.Helper()
	u := unreachable(t, err)
	var stranger *transport.UnknownHostError
	if !errors.As(err, &stranger) || stranger.Type != key.Type() || stranger.Got != ssh.FingerprintSHA256(key) || stranger.File != w.knownHosts {
		t.Errorf("got %v (%+v)", err, stranger)
	}
	if !strings.Contains(u.Hint, "HOST >>"+w.knownHosts) || !strings.Contains(u.Hint, "StrictHostKeyChecking=accept-new") {
		t.Errorf("the hint is %q", u.Hint)
	}
	if text, _ := os.ReadFile(w.knownHosts); len(text) > 0 {
		t.Errorf("recorded %q", text)
	}
}

// The real sshd hears of a password only when its key is on record, or when new
// keys are trusted by name.
func TestFirstContactWithOpenSSH(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keyscan")
	w := newWorld(t)
	hostKey, public := newKeyFile(t)
	d := newSSHD(t, hostKey, "AuthorizedKeysFile none", "KbdInteractiveAuthentication no", "LogLevel DEBUG1")
	h := w.loopback("node", d.listen(t))
	h.Connection.User, h.Connection.Password = d.user, "wrong"
	heard := func() bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		return strings.Contains(d.log.String(), "method password")
	}
	_, err := w.dial(t, h)
	w.unvouched(t, err, public)
	if heard() {
		t.Error("a password was sent")
	}
	trusting := h
	trusting.Connection.TrustNew = true
	if err := w.fails(t, trusting); !strings.Contains(err.Error(), "unable to authenticate") || !heard() {
		t.Errorf("trusted by name: %v", err)
	}
	scanned, err := exec.Command("ssh-keyscan", "-t", "ed25519", "-p", strconv.Itoa(h.Connection.Port), "127.0.0.1").Output()
	if err != nil {
		t.Fatal(err)
	}
	w.known(t, string(scanned))
	if err := w.fails(t, h); !strings.Contains(err.Error(), "unable to authenticate") {
		t.Errorf("on record: %v", err)
	}
}

func TestFirstContactGetsNoAnswers(t *testing.T) {
	w := newWorld(t)
	s := passwordServer(t, "keyboard-interactive")
	w.outside["node:22"] = s.address
	h := w.host("node")
	h.Connection.Password = "right"
	_, err := w.dial(t, h)
	w.unvouched(t, err, s.hostKey.PublicKey())
	w.known(t, record("node", s.hostKey.PublicKey()))
	w.reaches(t, h)
}

// A key logs in to a new host, even if a password is also set.
func TestFirstContactByKey(t *testing.T) {
	w := newWorld(t)
	hostKey, public := newKeyFile(t)
	d := newSSHD(t, hostKey, "AuthorizedKeysFile "+authorizedKeys(t, w.key))
	h := w.loopback("node", d.listen(t))
	h.Connection.User, h.Connection.Password = d.user, "never sent"
	w.reaches(t, h)
	if text, err := os.ReadFile(w.knownHosts); string(text) != record("[127.0.0.1]:"+strconv.Itoa(h.Connection.Port), public) {
		t.Errorf("recorded %q, %v", text, err)
	}
}

// sudo returns a server whose sudo runs the script before the command.
func (w *world) sudo(t *testing.T, script string) *server {
	dir := t.TempDir()
	text := "#!/bin/sh\n" + script + "\n" + `while [ "$1" != -- ]; do shift; done; shift; exec "$@"` + "\n"
	if err := os.WriteFile(filepath.Join(dir, "sudo"), []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	return newServer(t, func(s *server) {
		w.authorize(s)
		s.env = []string{"PATH=" + dir + ":" + os.Getenv("PATH")}
		s.names = func(address string) string { return w.outside[address] }
	})
}

const wantsPassword = `printf %s "$3" >&2; IFS= read -r password && [ "$password" = right ] || exit 1`

// A sudo password is withheld like a login password. Passwordless sudo works.
func TestFirstContactGetsNoSudoPassword(t *testing.T) {
	w := newWorld(t)
	asking := w.sudo(t, wantsPassword)
	w.outside["asking:22"], w.outside["free:22"] = asking.address, w.sudo(t, "").address
	become := inventory.Become{Enabled: true, User: "app", Password: "right"}
	h := w.host("asking")
	h.Connection.Become = become
	for range 2 {
		c, err := w.dial(t, h)
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Shell(t.Context())
		w.unvouched(t, err, asking.hostKey.PublicKey())
	}
	free := w.host("free")
	free.Connection.Become = become
	w.reaches(t, free)
	if text, _ := os.ReadFile(w.knownHosts); !strings.HasPrefix(string(text), "free ") {
		t.Errorf("recorded %q", text)
	}
	w.known(t, record("asking", asking.hostKey.PublicKey()))
	w.reaches(t, h)
}

// A host that was first seen as a bastion in this run still counts as new.
func TestMetAsBastion(t *testing.T) {
	w := newWorld(t)
	w.outside["gate:22"], w.outside["node:22"] = w.sudo(t, wantsPassword).address, newServer(t, w.authorize).address
	gate := w.host("gate")
	gate.Connection.Become = inventory.Become{Enabled: true, User: "app", Password: "right"}
	w.hosts["gate"] = gate
	w.reaches(t, w.host("node", "gate"))
	c, err := w.dial(t, gate)
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Shell(t.Context())
	var stranger *transport.UnknownHostError
	if !errors.As(err, &stranger) {
		t.Errorf("got %v", err)
	}
}

// Each recorded key is reported once, including a bastion's.
func TestNewHostKeysAreTold(t *testing.T) {
	w := newWorld(t)
	node := newServer(t, w.authorize)
	gate := newServer(t, func(s *server) {
		w.authorize(s)
		s.names = func(string) string { return node.address }
	})
	w.outside["gate:22"] = gate.address
	w.host("gate")
	h := w.host("node", "gate")
	h.Connection.Port = 2222
	var told []transport.NewHostKey
	ctx := transport.WithNewHostKeys(t.Context(), func(k transport.NewHostKey) { told = append(told, k) })
	for range 2 {
		c, err := w.dialer.Dial(ctx, h)
		if err != nil {
			t.Fatal(err)
		}
		_ = c.Close()
	}
	want := []transport.NewHostKey{
		{Host: "gate", Name: "gate", Type: "ssh-ed25519", Fingerprint: ssh.FingerprintSHA256(gate.hostKey.PublicKey()), File: w.knownHosts},
		{Host: "node", Name: "[node]:2222", Type: "ssh-ed25519", Fingerprint: ssh.FingerprintSHA256(node.hostKey.PublicKey()), File: w.knownHosts},
	}
	if !slices.Equal(told, want) {
		t.Errorf("got %+v, want %+v", told, want)
	}
}
