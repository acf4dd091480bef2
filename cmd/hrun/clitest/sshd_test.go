package clitest

import (
	"crypto/ed25519"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/inetdtest"
	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// TestSSHScripts runs the scripts that need a host with the real sshd, which
// trusts the authority in .hrun/secrets/ssh-ca.
func TestSSHScripts(t *testing.T) { runWithSSHD(t, "testdata/ssh") }

func runWithSSHD(t *testing.T, dir string) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ssh", "ssh-keygen", "/usr/sbin/sshd")
	testscript.Run(t, testscript.Params{
		Dir:  dir,
		Cmds: commands(),
		Setup: func(env *testscript.Env) error {
			authority, err := newAuthority(env.WorkDir)
			if err != nil {
				return err
			}
			env.Setenv("SSH_AUTH_SOCK", "")
			env.Setenv("SSHPORT", strconv.Itoa(listen(t, authority)))
			if err := setup(env); err != nil {
				return err
			}
			hosts := filepath.Join(env.WorkDir, "hosts.yaml")
			text, err := os.ReadFile(hosts)
			if err != nil {
				return err
			}
			ports := strings.NewReplacer("$SSHPORT", env.Getenv("SSHPORT"), "$NODEPORT", strconv.Itoa(listen(t, authority)))
			return os.WriteFile(hosts, []byte(ports.Replace(string(text))), 0o600)
		},
	})
}

// newAuthority stores the secret ssh-ca below dir, and returns the CA's public key.
func newAuthority(dir string) (string, error) {
	secret := strings.Repeat("\x01\xfe", ed25519.SeedSize/2)
	authority, err := sshca.NewCA(sh.NewSecret(secret))
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(filepath.Join(dir, ".hrun/secrets"), 0o700); err != nil {
		return "", err
	}
	return authority.PublicKey(), os.WriteFile(filepath.Join(dir, ".hrun/secrets/ssh-ca"), []byte(secret), 0o600)
}

// listen has the real sshd answer on a port of the loopback interface, one
// process a connection. It trusts the authority alone.
func listen(t *testing.T, authority string) int {
	t.Helper()
	testenv.NeedPrograms(t, "ssh-keygen", "/usr/sbin/sshd")
	dir := t.TempDir()
	key, config := filepath.Join(dir, "key"), filepath.Join(dir, "sshd_config")
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	text := "HostKey " + key + "\nStrictModes no\nUsePAM no\nPermitRootLogin yes\nPidFile none\nAuthorizedKeysFile none\nTrustedUserCAKeys " + key + ".ca\nSetEnv HOME=" + dir + "\n"
	for file, body := range map[string]string{config: text, key + ".ca": authority} {
		if err := os.WriteFile(file, []byte(body), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.MkdirAll("/run/sshd", 0o755); err != nil { // the package's service makes it
		t.Fatal(err)
	}
	return inetdtest.Serve(t, nil, "/usr/sbin/sshd", "-i", "-e", "-f", config).Port
}
