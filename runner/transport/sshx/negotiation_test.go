package sshx_test

import (
	"strings"
	"testing"
)

func TestNoCommonAlgorithmHasAHint(t *testing.T) {
	for want, lines := range map[string][]string{
		"hrun does not implement sntrup761x25519-sha512@openssh.com: add mlkem768x25519-sha256 (OpenSSH 9.9 and later) or curve25519-sha256 to KexAlgorithms": {
			"KexAlgorithms sntrup761x25519-sha512@openssh.com",
		},
		"hrun does not implement aes256-cbc: add aes256-gcm@openssh.com to Ciphers":               {"Ciphers aes256-cbc"},
		"hrun does not implement umac-128@openssh.com: add hmac-sha2-256-etm@openssh.com to MACs": {"Ciphers aes128-ctr", "MACs umac-128@openssh.com"},
		"-o Ciphers=+aes128-cbc": {"Ciphers aes128-cbc"},
	} {
		w := newWorld(t)
		hostKey, _ := newKeyFile(t)
		d := newSSHD(t, hostKey, lines...)
		w.admit(t, "node:22", d)
		if err := w.fails(t, w.host("node")); !strings.Contains(err.Hint, want) {
			t.Errorf("%q: got %v (hint: %s)", lines, err, err.Hint)
		}
	}
}
