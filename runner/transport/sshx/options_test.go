package sshx_test

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
)

// ssh refuses a private key that others can read; the agent may hold it.
func TestExposedKey(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keygen")
	w := newWorld(t)
	w.outside["node:22"] = newServer(t, w.authorize).address
	h := w.host("node")
	if err := os.Chmod(w.keyFile, 0o644); err != nil {
		t.Fatal(err)
	}
	err := w.fails(t, h)
	if !strings.Contains(err.Error(), "others can read the private key "+w.keyFile+" (mode 0644)") || err.Hint != "make it private: chmod 600 "+w.keyFile {
		t.Errorf("got %v (hint: %s)", err, err.Hint)
	}
	out, sshErr := exec.Command("ssh-keygen", "-y", "-f", w.keyFile).CombinedOutput()
	if sshErr == nil || !strings.Contains(string(out), "too open") {
		t.Errorf("OpenSSH takes the key: %v: %s", sshErr, out)
	}
	w.dialer.AgentSocket = newAgent(t, copyKey(t, w.keyFile))
	w.reaches(t, h)
}

func TestEndlessKey(t *testing.T) {
	w := newWorld(t)
	h := w.host("node")
	h.Connection.KeyFiles = []string{"/dev/zero"}
	if err := w.fails(t, h); !strings.Contains(err.Error(), "/dev/zero has more than 1 MiB") {
		t.Errorf("got %v", err)
	}
}

// The key itself may be in a variable.
func TestPrivateKey(t *testing.T) {
	w := newWorld(t)
	w.outside["node:22"] = newServer(t, w.authorize).address
	for _, passphrase := range []string{"", "geheim"} {
		keygen(t, "-p", "-a", "1", "-P", "", "-N", passphrase, "-f", w.keyFile)
		text, err := os.ReadFile(w.keyFile)
		if err != nil {
			t.Fatal(err)
		}
		h := w.host("node")
		h.Connection.KeyFiles = nil
		h.Connection.PrivateKey, h.Connection.Passphrase = inventory.Password(text), inventory.Password(passphrase)
		w.reaches(t, h)
		h.Connection.Passphrase = "wrong"
		if passphrase != "" {
			if err := w.fails(t, h); !strings.Contains(err.Error(), "ansible_private_key") || strings.Contains(err.Error(), "PRIVATE KEY") {
				t.Errorf("got %v", err)
			}
		}
	}
}

// With IdentitiesOnly, the agent signs for the default keys and offers no other.
func TestIdentitiesOnly(t *testing.T) {
	w := newWorld(t)
	var shown int
	w.outside["node:22"] = newServer(t, func(s *server) {
		s.config.PublicKeyCallback = func(_ ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
			shown++
			if same(key, w.key) {
				return nil, nil
			}
			return nil, errors.New("unknown key")
		}
	}).address
	stranger, _ := newKeyFile(t)
	w.dialer.AgentSocket = newAgent(t, stranger)
	dir := filepath.Join(os.Getenv("HOME"), ".ssh")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(w.keyFile, filepath.Join(dir, "id_ed25519")); err != nil {
		t.Fatal(err)
	}
	for agentOnly, change := range map[int]func(*inventory.Connection){
		2: func(*inventory.Connection) {},
		1: func(c *inventory.Connection) { c.IdentitiesOnly = true },
		0: func(c *inventory.Connection) { c.Agent = "none" },
	} {
		h := w.host("node")
		h.Connection.KeyFiles = nil
		change(&h.Connection)
		shown = 0
		w.reaches(t, h)
		if want := max(1, agentOnly); shown != want {
			t.Errorf("%+v: %d keys were shown, want %d", h.Connection, shown, want)
		}
	}
}

// Programs on the host may use the agent if the inventory says so: git does.
func TestForwardAgent(t *testing.T) {
	w := newWorld(t)
	hostKey, _ := newKeyFile(t)
	d := newSSHD(t, hostKey, "AuthorizedKeysFile "+authorizedKeys(t, w.key))
	w.admit(t, "node:22", d)
	w.dialer.AgentSocket = newAgent(t, w.keyFile)
	for _, forward := range []bool{true, false} {
		h := w.host("node")
		h.Connection.User, h.Connection.ForwardAgent = d.user, forward
		shell, err := w.reaches(t, h).Shell(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		_, _ = io.WriteString(shell.Stdin, "ssh-add -L\n")
		_ = shell.Stdin.Close()
		got, _ := io.ReadAll(shell.Stdout)
		_ = shell.Wait()
		if has := strings.Contains(string(got), strings.TrimSpace(string(ssh.MarshalAuthorizedKey(w.key)))); has != forward {
			t.Errorf("forwarded: %v, the host sees %q", forward, got)
		}
	}
}

// An old host is reached with the algorithms that the inventory allows.
func TestAlgorithms(t *testing.T) {
	w := newWorld(t)
	w.outside["old:22"] = newServer(t, func(s *server) {
		w.authorize(s)
		s.config.Ciphers, s.config.KeyExchanges = []string{"aes128-cbc"}, []string{"diffie-hellman-group1-sha1"}
	}).address
	h := w.host("old")
	w.fails(t, h)
	h.Connection.Algorithms = inventory.Algorithms{Ciphers: "+aes*-cbc", KeyExchanges: "^diffie-hellman-group1-sha1", PublicKeys: "+ssh-rsa", HostKeys: "+ssh-rsa,ssh-dss"}
	w.reaches(t, h)
	h.Connection.Algorithms.PublicKeys = "-ssh-ed25519"
	w.fails(t, h)
	h.Connection.Algorithms = inventory.Algorithms{Ciphers: "blowfish-cbc"}
	if err := w.fails(t, h); !strings.Contains(err.Error(), "Ciphers=blowfish-cbc allows none of the algorithms that hrun supports: aes") {
		t.Errorf("got %v", err)
	}
}

func TestHostKeyAlias(t *testing.T) {
	w := newWorld(t)
	s := newServer(t, w.authorize)
	w.outside["node:2222"] = s.address
	w.known(t, record("alias", s.hostKey.PublicKey()))
	h := strict(w.host("node"))
	h.Connection.Port = 2222
	w.fails(t, h)
	h.Connection.HostKeyAlias = "alias"
	w.reaches(t, h)
}
