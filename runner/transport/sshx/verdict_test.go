package sshx_test

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
)

// TestSameVerdictAsSSH writes known_hosts in many forms and asks hrun and
// ssh(1) what they think of the host. KEY is the host's key, OTHER another one.
func TestSameVerdictAsSSH(t *testing.T) {
	w := newWorld(t)
	s := newServer(t, func(s *server) {
		w.authorize(s)
		s.config.PublicKeyCallback = func(ssh.ConnMetadata, ssh.PublicKey) (*ssh.Permissions, error) { return nil, nil }
	})
	host, port, _ := net.SplitHostPort(s.address)
	w.outside[s.address], w.outside["node:22"] = s.address, s.address
	text := func(key ssh.PublicKey) string { return strings.TrimSpace(string(ssh.MarshalAuthorizedKey(key))) }
	key, other := text(s.hostKey.PublicKey()), text(newSigner(t).PublicKey())
	mac := hmac.New(sha1.New, make([]byte, sha1.Size))
	fmt.Fprint(mac, "["+host+"]:"+port)
	hash := "|1|" + base64.StdEncoding.EncodeToString(make([]byte, sha1.Size)) + "|" + base64.StdEncoding.EncodeToString(mac.Sum(nil))

	h := w.host("node")
	h.Connection.Address = host
	if _, err := fmt.Sscan(port, &h.Connection.Port); err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	const ok, new, no = known, unknown, refused
	for form, want := range map[string]string{
		"HOST KEY":                              ok,
		"HOST OTHER":                            no,
		"HOST OTHER\nHOST KEY":                  ok,
		"HASH KEY":                              ok,
		"HASH OTHER":                            no,
		"  HOST KEY a comment\r":                ok,
		"NODE KEY":                              ok,  // the name without its port
		"NODE OTHER":                            new, // may be that of another sshd
		"* KEY":                                 ok,
		"* OTHER":                               no,
		"*,!HOST KEY":                           ok, // NODE remains
		"*,!HOST,!NODE KEY":                     new,
		"[127.0.?.1]:* OTHER":                   no,
		"@revoked HOST KEY\nHOST KEY":           no,
		"@revoked other KEY\nHOST KEY":          ok,
		"@revoked other KEY":                    new,
		"@revoked * KEY\nHOST KEY":              no,
		"@revoked HOST OTHER\nHOST KEY":         ok,
		"@revoked NODE KEY":                     new, // as NODE OTHER
		"@cert-authority HOST OTHER":            new,
		"":                                      new,
		"a 1024 35 12345678901234567\nHOST KEY": ok, // protocol 1
		"a 1024 35 12345678901234567":           new,
		"a ssh-ed25519 AAAAC3Nz\nHOST KEY":      ok, // cut short
		"a ssh-ed25519 AAAAC3NzaC1lZDI1N":       new,
		"HOST ssh-ed25519 AAAAC3Nz":             new,
		"a ssh-ed25519":                         new,
		"a":                                     new,
		"a ssh-mldsa44-ed25519@openssh.com AAAAIXNzaC1tbGRzYTQ0LWVkMjU1MTlAb3BlbnNzaC5jb20AAAAA\nHOST KEY": ok, // unknown type
		"<<<<<<< HEAD\nHOST KEY\n=======\n>>>>>>> other":                                                   ok,
		"<<<<<<< HEAD":                                     new,
		"|1|bad|hash KEY\nHOST KEY":                        ok,
		"|1|bad|hash KEY":                                  new,
		"|2|AAAA|AAAA KEY\nHOST KEY":                       ok,
		"@revoked a ssh-ed25519 AAAA":                      new,
		"@unknown HOST OTHER":                              new,
		"@revoked\nHOST KEY":                               ok,
		"a ssh-rsa " + key[12:]:                            new, // another type than that of the key
		"HOST K\x00EY\n\xff\xfe\x00\n":                     new,
		strings.Repeat("a,", 50_000) + "a OTHER\nHOST KEY": ok, // a long line
	} {
		text := strings.NewReplacer("HOST", "["+host+"]:"+port, "NODE", host, "HASH", hash, "KEY", key, "OTHER", other).Replace(form) + "\n"
		running.Go(func() { w.agree(t, h, form, text, want) })
	}
	running.Wait()
}

// TestSameVerdictAsSSHOnCertificates has the real sshd show a certificate, and
// its key to those who want no certificate.
func TestSameVerdictAsSSHOnCertificates(t *testing.T) {
	w := newWorld(t)
	authority, ca := newKeyFile(t)
	hostKey, public := newKeyFile(t)
	keygen(t, "-s", authority, "-h", "-I", "host", "-n", "127.0.0.1", hostKey+".pub")
	d := newSSHD(t, hostKey, "HostCertificate "+hostKey+"-cert.pub", "AuthorizedKeysFile "+authorizedKeys(t, w.key))
	h := w.loopback("node", d.listen(t))
	h.Connection.User = d.user
	name := fmt.Sprintf("[127.0.0.1]:%d", h.Connection.Port)
	text := func(key ssh.PublicKey) string { return strings.TrimSpace(string(ssh.MarshalAuthorizedKey(key))) }
	var running sync.WaitGroup
	for form, want := range map[string]string{
		"@cert-authority * CA":                     known,
		"@cert-authority * CA\n@revoked * OTHER":   known,
		"@cert-authority * CA\n@revoked * KEY":     refused,
		"@cert-authority * CA\n@revoked * CA":      refused,
		"@cert-authority * CA\n@revoked other KEY": known,
		"@revoked * CA":                            refused,
		"@revoked * CA\nHOST KEY":                  refused,
		"@revoked * KEY":                           refused,
		"@revoked * OTHER\nHOST KEY":               known,
	} {
		text := strings.NewReplacer("HOST", name, "KEY", text(public), "OTHER", text(w.key), "CA", text(ca)).Replace(form) + "\n"
		running.Go(func() { w.agree(t, h, form, text, want) })
	}
	running.Wait()
}

// The verdicts on a host.
const known, unknown, refused = "known", "new", "refused"

// agree has hrun and ssh(1) judge the host by the text of a known_hosts file.
func (w *world) agree(t *testing.T, h inventory.Host, form, text, want string) {
	file := filepath.Join(t.TempDir(), "known_hosts")
	write := func() {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Error(err)
		}
	}
	verdict := func(admitted bool) string {
		after, err := os.ReadFile(file)
		switch recorded := string(after) != text; {
		case err == nil && admitted && recorded:
			return unknown
		case err == nil && admitted:
			return known
		case err == nil && !recorded:
			return refused
		}
		return fmt.Sprintf("refused, but recorded: %q, %v", after, err)
	}
	h.Connection.KnownHosts = []string{file}
	write()
	_, err := w.dial(t, h)
	if got := verdict(err == nil); got != want {
		t.Errorf("%.60q: %s (%v), want %s", form, got, err, want)
	}
	write()
	if got := verdict(w.admittedBySSH(t, h.Connection.Address, strconv.Itoa(h.Connection.Port), file)); got != want {
		t.Errorf("%.60q: ssh says %s, want %s", form, got, want)
	}
	write()
	h.Connection.HostKeys = inventory.Strict
	_, err = w.dial(t, h)
	if (err == nil) != (want == known) {
		t.Errorf("%.60q: strict: %v, want %s", form, err, want)
	}
}

// admittedBySSH reports whether ssh(1) accepts the host with this file.
func (w *world) admittedBySSH(t *testing.T, host, port, knownHosts string) bool {
	t.Helper()
	testenv.NeedPrograms(t, "ssh")
	out, err := exec.Command("ssh", "-F", "none", "-i", w.keyFile, "-p", port, "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=accept-new",
		"-o", "UserKnownHostsFile="+knownHosts, "-o", "GlobalKnownHostsFile="+w.global, host, "true").CombinedOutput()
	if err != nil && !strings.Contains(string(out), "Host key verification failed") {
		t.Errorf("ssh: %v: %s", err, out)
	}
	return err == nil
}
