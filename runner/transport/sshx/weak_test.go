package sshx_test

import (
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// A host that signs only with SHA-1 is refused as by ssh, unless an option allows
// it by name.
func TestHostThatSignsOnlyWithSHA1(t *testing.T) {
	testenv.NeedPrograms(t, "ssh")
	w := newWorld(t)
	hostKey := filepath.Join(t.TempDir(), "id_rsa")
	keygen(t, "-t", "rsa", "-b", "1024", "-N", "", "-f", hostKey)
	d := newSSHD(t, hostKey, "HostKeyAlgorithms ssh-rsa", "AuthorizedKeysFile "+authorizedKeys(t, w.key))
	h := w.loopback("node", d.listen(t))
	h.Connection.User = d.user
	if err := w.fails(t, h); !strings.Contains(err.Error(), "only supports ssh-rsa signatures, which use SHA-1") || !strings.Contains(err.Hint, "HostKeyAlgorithms=+ssh-rsa") {
		t.Errorf("got %v (hint: %s)", err, err.Hint)
	}
	options := []string{"-F", "none", "-i", w.keyFile, "-p", strconv.Itoa(h.Connection.Port), "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=accept-new", "-o", "UserKnownHostsFile=" + w.knownHosts}
	if out, err := exec.Command("ssh", append(options, "127.0.0.1", "true")...).CombinedOutput(); err == nil || !strings.Contains(string(out), "no matching host key type found") {
		t.Errorf("ssh: %v: %s", err, out)
	}
	h.Connection.Algorithms.HostKeys = "+ssh-rsa"
	w.reaches(t, h)
	if out, err := exec.Command("ssh", append(options, "-o", "HostKeyAlgorithms=+ssh-rsa", "127.0.0.1", "true")...).CombinedOutput(); err != nil {
		t.Errorf("ssh with the option: %v: %s", err, out)
	}
}
