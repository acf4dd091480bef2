package openssl

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/steptest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func newHost(t *testing.T) steptest.Host {
	return steptest.Host{Host: taskstest.NewHost(t, "dash", nil), T: t}
}

// trusted checks a certificate and its key as a TLS server and its client do.
func trusted(t *testing.T, c Certificate, root, name string) {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(c.Path, c.Key)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(root)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(text)
	if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: name}); err != nil {
		t.Error(err)
	}
}

func TestPrivateKey(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "openssl")
	h := newHost(t)
	k := PrivateKey{Path: h.Root + "/it's a.key", Owner: "1:2"}
	h.Changes(k, "absent -> ecdsa-p256")
	if strings.Contains(h.Probe(k), "PRIVATE") {
		t.Error("the key has left the host")
	}
	k.Type, k.Owner = "rsa-1024", ""
	h.Changes(k, "ecdsa-p256 -> rsa-1024")
	h.Prints(`stat -c '%a %u:%g' "$ROOT"/*.key; ls -A "$ROOT"`, "600 1:2\nit's a.key")
	k.Type, k.Mode = "", 0o640
	h.Changes(k, "mode: ")
	k.Type = Ed25519
	h.Changes(k, "rsa-1024 -> ed25519")

	h.Prints(`openssl genpkey -algorithm ED25519 -aes128 -pass pass:secret -out "$ROOT/locked"`, "")
	h.Refuses(PrivateKey{Path: h.Root + "/locked", Type: P384}, "has a passphrase")
	h.Refuses(PrivateKey{Path: h.Root + "/no/key"}, h.Root+"/no")
	h.Refuses(PrivateKey{Path: k.Path, Type: "dsa"}, "not a type")
}

func TestModeAndOwnerAreNeverKept(t *testing.T) {
	for _, a := range []file.Attributes{{Mode: file.KeepMode}, {Owner: "-:adm"}, {Owner: "app:-"}} {
		for _, err := range []error{
			PrivateKey{Path: "/k", Mode: a.Mode, Owner: a.Owner}.Validate(),
			Certificate{Path: "/c", Key: "/k", CommonName: "c", Mode: a.Mode, Owner: a.Owner}.Validate(),
		} {
			if err == nil || !strings.Contains(err.Error(), "cannot keep") {
				t.Errorf("mode %v, owner %q: %v", a.Mode, a.Owner, err)
			}
		}
	}
}

func TestCertificate(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "openssl")
	h := newHost(t)
	ca := Certificate{Path: h.Root + "/ca.crt", Key: h.Root + "/ca.key", CommonName: `Shöp / C+A \`, Authority: true}
	c := Certificate{Path: h.Root + "/web.crt", Key: h.Root + "/web.key", Names: []string{"*.Example.com", "2001:DB8::0:1"}, Days: 10}
	h.Refuses(c, "web.key does not exist")
	h.Changes(PrivateKey{Path: c.Key}, "absent")
	h.Changes(c, "absent -> present")
	trusted(t, c, c.Path, "www.example.com")

	c.Issuer, c.IssuerKey = ca.Path, ca.Key
	h.Refuses(c, "ca.crt does not exist")
	h.Changes(PrivateKey{Path: ca.Key}, "absent")
	h.Changes(ca, "3650 days")
	h.Changes(c, "signed by another issuer")
	trusted(t, c, ca.Path, "2001:db8::1")

	c.Days, c.RenewDays = 90, 9
	h.InSync(c)
	c.RenewDays = 11
	h.Changes(c, "-> valid for 90 days")

	// A renewed authority still vouches for what it has signed, but not one with a new key.
	ca.Days, ca.RenewDays = 5000, 4000
	h.Changes(ca, "-> valid for 5000 days")
	h.InSync(c)
	h.Changes(PrivateKey{Path: ca.Key, Type: Ed25519}, "ed25519")
	h.Refuses(c, "is not the key of")
	h.Changes(ca, "for another key")
	c.Names = append(c.Names, "192.0.2.1")
	h.Changes(c, "signed by another issuer -> for *.example.com, 192.0.2.1, 2001:db8::1;")
	trusted(t, c, ca.Path, "192.0.2.1")

	h.Refuses(Certificate{Path: ca.Key, Key: c.Key, CommonName: "x"}, "is not a certificate")
	h.Refuses(Certificate{Path: ca.Path, Key: ca.Key, CommonName: "x", Issuer: c.Path, IssuerKey: c.Key}, "not the certificate of an authority")
	c.Names = []string{"a, DNS:b"}
	h.Refuses(c, "neither a host name")
}

// A file that cannot be read is neither absent nor invalid, and nothing is planned for it.
func TestUnreadableFiles(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "openssl")
	h := newHost(t)
	ca := Certificate{Path: h.Root + "/a/ca.crt", Key: h.Root + "/b/ca.key", CommonName: "ca", Authority: true}
	c := Certificate{Path: h.Root + "/c/web.crt", Key: h.Root + "/d/web.key", Names: []string{"web"}, Issuer: ca.Path, IssuerKey: ca.Key}
	h.Prints(`cd "$ROOT" && mkdir a b c d && chmod a+rx . ..`, "")
	h.Changes(PrivateKey{Path: ca.Key}, "absent")
	h.Changes(PrivateKey{Path: c.Key}, "absent")
	h.Changes(ca, "absent")
	h.Changes(c, "absent")
	h.Prints(`chown -R 65534 "$ROOT"`, "")
	h.Shell.Argv = append([]string{"/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"}, h.Shell.Argv...)
	h.InSync(c)
	for _, closed := range [][2]string{
		{c.Path, c.Path}, {c.Key, c.Key}, {ca.Path, ca.Path}, {ca.Key, ca.Key}, {h.Root + "/a", ca.Path}, {h.Root + "/b", ca.Key}, {h.Root + "/d", c.Key},
	} {
		h.Prints(sh.Cmd("chmod", "u-rx", closed[0]), "")
		if change, err := h.Plan(c); err == nil || !strings.Contains(err.Error(), "cannot read "+closed[1]) || !change.Empty() {
			t.Errorf("%s: planned %q, %v", closed[0], taskstest.Differences(change), err)
		}
		if closed[0] == c.Key {
			h.Refuses(PrivateKey{Path: c.Key}, "cannot read")
		}
		h.Prints(sh.Cmd("chmod", "u+rX", closed[0]), "")
	}
}
