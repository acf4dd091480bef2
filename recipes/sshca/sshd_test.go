package sshca

import (
	"net/netip"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/inetdtest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestEffectivePlans(t *testing.T) {
	taskstest.Plans(t, map[string]tasks.Task{"effective": effective{"/etc/ssh/ca.pub"}, "sole": sole{revokedFile}, "withdrawn": withdrawn{"/home/debian/.ssh/id_ed25519", strings.Repeat("0a", 32)}})
}

// below moves the paths of the role's tasks below root. Owners are left out,
// because not every user may set them.
func below(t testing.TB, root string, h *recipes.Host) []tasks.Task {
	t.Helper()
	var ts []tasks.Task
	for _, w := range h.Work {
		switch task := w.Task.(type) {
		case file.Content:
			task.Path, task.Owner = root+task.Path, ""
			task.Body = strings.ReplaceAll(task.Body, "Keys /etc", "Keys "+root+"/etc")
			ts = append(ts, task)
		case file.Directory:
			task.Path, task.Owner = root+task.Path, ""
			ts = append(ts, task)
		case file.Line:
			task.Path = root + task.Path
			task.Line = strings.Replace(task.Line, "/etc", root+"/etc", 1)
			task.Match = strings.Replace(task.Match, "/etc", root+"/etc", 1)
			ts = append(ts, task)
		case effective:
			ts = append(ts, effective{root + task.Path})
		case sole:
			ts = append(ts, sole{root + task.Path})
		default:
			t.Fatalf("unexpected task %s", task)
		}
	}
	return ts
}

// The real sshd trusts the authority after the role has run, for any earlier configuration, even one
// that ends in a Match block.
func TestSSHDTrustsTheAuthority(t *testing.T) {
	by := login(t, "/x", nil).Authority
	for name, before := range map[string]string{
		"no include":  "UsePAM no\nStrictModes no\nPermitRootLogin yes\nPidFile none\nAuthorizedKeysFile ROOT/authorized_keys\nMatch User git\n  AllowTcpForwarding no\n",
		"an include":  "Include ROOT/etc/ssh/sshd_config.d/*.conf\nUsePAM no\n",
		"odd include": "# local\n  include\tROOT/etc/ssh/sshd_config.d/*.conf  \n",
	} {
		trust := Trust{CA: by.PublicKey()}
		if name == "no include" {
			trust.Revoked = derived(t, "lost").Public
		}
		work, err := build(trust)
		if err != nil {
			t.Fatal(err)
		}
		h, sshd := newSSHD(t, before)
		for i, task := range below(t, h.Root, work) {
			if _, ok := task.(effective); ok && i == len(work.Work)-1 {
				out, err := exec.Command(sshd[0], append(sshd[1:], "-T")...).Output()
				if err != nil || !strings.Contains(strings.ToLower(string(out)), strings.ToLower("TrustedUserCAKeys "+h.Root+"/etc/ssh/ca.pub\n")) {
					t.Errorf("%s: sshd does not trust the authority: %v", name, err)
				}
			}
			if _, r := h.Apply(task); r.Status != 0 {
				t.Errorf("%s: %s: %v", name, task, r.Err())
			}
			if left, err := h.Plan(task); err != nil || !left.Empty() {
				t.Errorf("%s: %s is not done: %v, %v", name, task, left, err)
			}
		}
		if trust.Revoked != "" {
			keys := derived(t, "kept").Public + derived(t, "lost").Public
			if err := os.WriteFile(filepath.Join(h.Root, "authorized_keys"), []byte(keys), 0o600); err != nil {
				t.Fatal(err)
			}
			refuses(t, serve(t, sshd), by)
		}
	}
}

// newSSHD returns a host with a configuration, and the real sshd's command line
// for it. On the host, sshd stands for that command line.
func newSSHD(t *testing.T, before string) (*taskstest.Host, []string) {
	t.Helper()
	testenv.NeedPrograms(t, "/usr/sbin/sshd", "ssh-keygen")
	if os.Getuid() == 0 { // sshd wants its empty directory, which the machine's own may not have made
		if err := os.MkdirAll("/run/sshd", 0o755); err != nil {
			t.Fatal(err)
		}
	}
	keys := t.TempDir()
	hostKey := filepath.Join(keys, "host")
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", hostKey).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	h := taskstest.NewHost(t, "dash", map[string]string{
		"sshd": `case $* in *-f*) ;; *) set -- -f "$ROOT/etc/ssh/sshd_config" "$@" ;; esac
exec /usr/sbin/sshd -h ` + hostKey + ` "$@"`,
	})
	if err := os.MkdirAll(filepath.Join(h.Root, "etc/ssh"), 0o755); err != nil {
		t.Fatal(err)
	}
	config := filepath.Join(h.Root, "etc/ssh/sshd_config")
	if err := os.WriteFile(config, []byte(strings.ReplaceAll(before, "ROOT", h.Root)), 0o644); err != nil {
		t.Fatal(err)
	}
	return h, []string{"/usr/sbin/sshd", "-h", hostKey, "-f", config}
}

// Another setting that comes first is found, and named.
func TestAnotherAuthorityIsNamed(t *testing.T) {
	h, _ := newSSHD(t, "TrustedUserCAKeys /etc/ssh/other.pub\n")
	if _, err := h.Plan(effective{"/etc/ssh/ca.pub"}); err == nil || !strings.Contains(err.Error(), "is /etc/ssh/other.pub, want /etc/ssh/ca.pub") {
		t.Errorf("error is %v", err)
	}
}

// Another list of revoked keys is not put out of force.
func TestAnotherListIsNamed(t *testing.T) {
	h, _ := newSSHD(t, "RevokedKeys /etc/ssh/theirs\n")
	if _, err := h.Plan(sole{revokedFile}); err == nil || !strings.Contains(err.Error(), "RevokedKeys is /etc/ssh/theirs, but sshd reads only one file") {
		t.Errorf("error is %v", err)
	}
}

// serve has the real sshd answer on the loopback interface, one process a
// connection, and returns where.
func serve(t *testing.T, sshd []string) string {
	t.Helper()
	return inetdtest.Serve(t, nil, append(sshd[:len(sshd):len(sshd)], "-i")...).String()
}

// derived returns a key for a purpose.
func derived(t *testing.T, purpose string) KeyPair {
	t.Helper()
	pair, err := DeriveKey(sh.NewSecret(strings.Repeat("\x03", 32)), purpose)
	if err != nil {
		t.Fatal(err)
	}
	return pair
}

// refuses checks that an sshd lets in who has a certificate or an authorized key, unless
// the key is revoked, or the certificate used from elsewhere.
func refuses(t *testing.T, at string, by CA) {
	t.Helper()
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	here, elsewhere := netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("192.0.2.1/32")
	for _, c := range []struct {
		purpose string
		sources []netip.Prefix
		in      bool
	}{{"kept", []netip.Prefix{elsewhere, here}, true}, {"kept", []netip.Prefix{elsewhere}, false}, {"lost", nil, false}} {
		pair := derived(t, c.purpose)
		line, err := by.Certify(Certificate{
			Key: pair.Public, Identity: c.purpose, Users: []string{me.Username}, Sources: c.sources,
			From: time.Now().Add(-time.Hour), Until: time.Now().Add(time.Hour),
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := logIn(at, me.Username, pair, line); (err == nil) != c.in {
			t.Errorf("the key that was %s, at %s: %v", c.purpose, c.sources, err)
		}
	}
	for purpose, in := range map[string]bool{"kept": true, "lost": false} {
		if err := logIn(at, me.Username, derived(t, purpose), ""); (err == nil) != in {
			t.Errorf("the key that was %s, without a certificate: %v", purpose, err)
		}
	}
}

// logIn logs in with a key, and its certificate if there is one, and does nothing there.
func logIn(at, user string, pair KeyPair, line string) error {
	signer, err := ssh.ParsePrivateKey([]byte(pair.Private.Reveal()))
	if err != nil {
		return err
	}
	if line != "" {
		certificate, err := parseCertificate(line)
		if err != nil {
			return err
		}
		if signer, err = ssh.NewCertSigner(certificate, signer); err != nil {
			return err
		}
	}
	client, err := ssh.Dial("tcp", at, &ssh.ClientConfig{
		User: user, Auth: []ssh.AuthMethod{ssh.PublicKeys(signer)}, HostKeyCallback: ssh.InsecureIgnoreHostKey(),
	})
	if err != nil {
		return err
	}
	return client.Close()
}
