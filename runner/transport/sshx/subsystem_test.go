package sshx_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/runner/transport"
)

// offers has an sshd's configuration say something else of the subsystem.
func (d *sshd) offers(t *testing.T, line string) {
	t.Helper()
	config, err := os.ReadFile(d.config)
	if err != nil {
		t.Fatal(err)
	}
	changed := strings.Replace(string(config), "Subsystem sftp internal-sftp", line, 1)
	if err := os.WriteFile(d.config, []byte(changed), 0o600); err != nil || changed == string(config) {
		t.Fatalf("the configuration is as it was: %v", err)
	}
}

// The real sshd lacks the subsystem, or its program is missing or silent. A broken connection does not
// show whether the host has SFTP.
func TestUploadWithoutSFTP(t *testing.T) {
	for name, c := range map[string]struct {
		line   string
		breaks bool
	}{
		"none":    {"", false},
		"missing": {"Subsystem sftp /usr/lib/no-such-sftp-server", false},
		"mute":    {"Subsystem sftp /bin/true", false},
		"prints":  {"Subsystem sftp echo Welcome; cat", false}, // as a start-up file of the login shell does
		"breaks":  {"Subsystem sftp kill -9 $PPID", true},      // the sshd of the connection
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			hostKey, _ := newKeyFile(t)
			d := newSSHD(t, hostKey, "AuthorizedKeysFile "+authorizedKeys(t, w.key))
			d.offers(t, c.line)
			w.admit(t, "node:22", d)
			node := w.host("node")
			node.Connection.User = d.user
			conn, err := w.dial(t, node)
			if err != nil {
				t.Fatal(err)
			}
			body := strings.NewReader("body")
			path, err := conn.Upload(t.Context(), body)
			if err == nil || errors.Is(err, transport.ErrNoSFTP) == c.breaks || path != "" {
				t.Errorf("got %q, %v", path, err)
			}
			if body.Len() != 4 {
				t.Error("the body was read")
			}
			if _, err := conn.Shell(t.Context()); (err != nil) != c.breaks {
				t.Errorf("a shell afterwards: %v", err)
			}
		})
	}
}

// SFTP has no word for a full disk.
func TestUploadToAFullDisk(t *testing.T) {
	testenv.NeedRoot(t)
	w := newWorld(t)
	hostKey, _ := newKeyFile(t)
	d := newSSHD(t, hostKey, "AuthorizedKeysFile "+authorizedKeys(t, w.key))
	server := filepath.Join(t.TempDir(), "sftp")
	program := "#!/bin/sh\nexec unshare -m sh -c 'mount -t tmpfs -o size=64k none /tmp && exec /usr/lib/openssh/sftp-server'\n"
	if err := os.WriteFile(server, []byte(program), 0o700); err != nil {
		t.Fatal(err)
	}
	d.offers(t, "Subsystem sftp "+server)
	w.admit(t, "node:22", d)
	node := w.host("node")
	node.Connection.User = d.user
	conn, err := w.dial(t, node)
	if err != nil {
		t.Fatal(err)
	}
	_, err = conn.Upload(t.Context(), strings.NewReader(strings.Repeat("x", 1<<20)))
	if err == nil || !strings.Contains(err.Error(), "the disk of /tmp/ on the host is full") {
		t.Errorf("got %v", err)
	}
}
