//go:build lab

package vm_test

import (
	"os"
	"strings"
	"testing"
)

// The machines accept only certificates; none has an authorized key.
func (b *bench) certificatesOnly(t *testing.T) {
	if c := b.up(t); c.Changed != 0 {
		t.Errorf("a second run changes %d tasks", c.Changed)
	}
	if out, err := b.AsUser(t, "node01", "hostname -f; ping -c 1 -W 2 busybox >/dev/null && echo meets the bastion"); err != nil || out != "node01.kube.demo\nmeets the bastion\n" {
		t.Errorf("with the certificate: %v: %s", err, out)
	}
	for _, machine := range []string{"busybox", "node01"} {
		out, err := b.AsUser(t, machine, `sudo find / -xdev -path '*/.ssh/*' -name 'authorized_keys*' -size +0; sudo sshd -T | grep -E '^(passwordauthentication|kbdinteractiveauthentication|trustedusercakeys) '`)
		want := "passwordauthentication no\nkbdinteractiveauthentication no\ntrustedusercakeys /etc/ssh/ca.pub\n"
		if err != nil || out != want {
			t.Errorf("%s lets in: %v: %s", machine, err, out)
		}
	}
	if err := os.Remove(b.Beside(".hrun/test-login-cert.pub")); err != nil {
		t.Fatal(err)
	}
	for machine, refused := range map[string]string{"busybox": "Permission denied (publickey)", "node01": "Permission denied (publickey)"} {
		if out, err := b.AsUser(t, machine, "true"); err == nil || !strings.Contains(out, refused) {
			t.Errorf("%s without the certificate: %v: %s", machine, err, out)
		}
	}
}
