package sshca

import (
	"crypto/ed25519"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// build returns the work of one host.
func build(t Trust) (*recipes.Host, error) { return recipestest.Host("hapx-node01", t) }

// authority returns a key and its self-signed certificate, as lines. They come from a fixed seed, so
// never trust them.
func authority(t *testing.T) (key, certificate string) {
	t.Helper()
	signer, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	c := &ssh.Certificate{Key: signer.PublicKey(), CertType: ssh.UserCert, ValidPrincipals: []string{"debian"}, ValidBefore: ssh.CertTimeInfinity}
	if err := c.SignCert(strings.NewReader(strings.Repeat("x", 64)), signer); err != nil {
		t.Fatal(err)
	}
	line := func(k ssh.PublicKey) string { return strings.TrimSpace(string(ssh.MarshalAuthorizedKey(k))) }
	return line(signer.PublicKey()), line(c)
}

func TestTasks(t *testing.T) {
	key, _ := authority(t)
	h, err := build(Trust{CA: key + " ca@kube.demo\n"})
	if err != nil {
		t.Fatal(err)
	}
	want := `file /etc/ssh/ca.pub -> reload ssh
directory /etc/ssh/sshd_config.d
file /etc/ssh/sshd_config.d/50-hrun-ca.conf -> reload ssh
line in /etc/ssh/sshd_config: Include /etc/ssh/sshd_config.d/*.conf -> reload ssh
sshd trusts /etc/ssh/ca.pub
`
	if diff := cmp.Diff(want, recipestest.Outline(h)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if ca := h.Work[0].Task.(file.Content); ca.Body != key+" ca@kube.demo\n" {
		t.Errorf("the authority's file is %q", ca.Body)
	}
	if len(h.Handlers) != 1 || h.Handlers[0].Action != systemd.Reload("ssh") {
		t.Errorf("handlers are %+v", h.Handlers)
	}
}

// everywhere is a recipe with one role for all hosts.
type everywhere struct{ Role Trust }

func (e everywhere) Build(p *recipes.Play) error {
	p.Stage("access", p.Inventory.Hosts(), e.Role)
	return nil
}

// The file of revoked keys is there before sshd hears of it. They are those of
// the role and of the inventory.
func TestRevokedKeys(t *testing.T) {
	key, _ := authority(t)
	one, other := derived(t, "one").Public, derived(t, "other").Public
	inv := recipestest.Inventory(t, "all: {hosts: {node: {sshca_revoked: ['"+strings.TrimSpace(other)+"']}}}")
	h := recipestest.Build(t, inv, everywhere{Trust{CA: key, Revoked: one}}).Stages[0].Hosts[0]
	want := `file /etc/ssh/ca.pub -> reload ssh
directory /etc/ssh/sshd_config.d
sshd has no revoked keys but those in /etc/ssh/revoked_keys
file /etc/ssh/revoked_keys
file /etc/ssh/sshd_config.d/50-hrun-ca.conf -> reload ssh
line in /etc/ssh/sshd_config: Include /etc/ssh/sshd_config.d/*.conf -> reload ssh
sshd trusts /etc/ssh/ca.pub
`
	if diff := cmp.Diff(want, recipestest.Outline(h)); diff != "" {
		t.Fatalf("(-want +got):\n%s", diff)
	}
	if got := h.Work[3].Task.(file.Content).Body; got != other+one {
		t.Errorf("revoked are\n%s", got)
	}
	if got := h.Work[4].Task.(file.Content).Body; !strings.HasSuffix(got, "\nRevokedKeys /etc/ssh/revoked_keys\n") {
		t.Errorf("sshd is told\n%s", got)
	}
}

func TestFaults(t *testing.T) {
	key, certificate := authority(t)
	for want, trust := range map[string]Trust{
		"no SSH CA is given":                  {},
		`SSH CA key starts with "-----BEGIN"`: {CA: "-----BEGIN OPENSSH PRIVATE KEY-----"},
		"is truncated or damaged":             {CA: key[:len(key)-3]},
		"does not match its declared type":    {CA: strings.Replace(key, "ssh-ed25519", "ssh-rsa", 1)},
		`SSH CA key starts with "restrict"`:   {CA: "restrict " + key},
		"illegal base64 data":                 {CA: key + "\n" + key[:len(key)-3]},
		"sshca: no SSH CA is":                 {CA: "# none\n\n"},
		"is a certificate":                    {CA: certificate},
		"every certificate would be refused":  {CA: key, Revoked: key},
		"sshca_revoked: got a certificate":    {CA: key, Revoked: certificate},
		`path "ca.pub" is not`:                {CA: key, Path: "ca.pub"},
		`path "/etc/a b" is not`:              {CA: key, Path: "/etc/a b"},
		`path "/etc/../x" is not`:             {CA: key, Path: "/etc/../x"},
	} {
		if _, err := build(trust); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", trust, err, want)
		}
	}
}
