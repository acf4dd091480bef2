package vm_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/vm"
)

// New machines refuse unused kinds of login, and the real sshd accepts their configuration.
func TestLoginsThatNobodyUses(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keygen", "/usr/sbin/sshd")
	if err := os.MkdirAll("/run/sshd", 0o755); err != nil && os.Getuid() == 0 { // sshd wants its empty directory
		t.Fatal(err)
	}
	key := filepath.Join(t.TempDir(), "key")
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	seeds := map[string]bool{}
	for name, c := range map[string]struct{ hypervisor, other, root string }{
		"nobody is root":         {"{ansible_connection: local}", "{}", "no"},
		"the hypervisor's admin": {"{ansible_user: root, ansible_host: far}", "{}", "no"},
		"a host's admin":         {"{ansible_connection: local}", "{ansible_user: root}", "without-password"},
	} {
		text := strings.Replace(fmt.Sprintf(machines, "", ""), "{ansible_connection: local}", c.hypervisor, 1) + "    others: {hosts: {again: " + c.other + "}}\n"
		text = strings.Replace(text, "ansible_port: 22022,", "ansible_port: 22022, hrun_via: localhost,", strings.Count(c.hypervisor, "far"))
		seed := roots(t, text, vm.Parameters{})["node01"].Seed
		seeds[seed.Digest()] = true
		config := filepath.Join(t.TempDir(), "sshd_config")
		if err := os.WriteFile(config, []byte(written(t, seed.UserData, "/etc/ssh/sshd_config.d/50-hrun-logins.conf")), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.Command("/usr/sbin/sshd", "-T", "-h", key, "-f", config).CombinedOutput()
		for _, want := range []string{"permitrootlogin " + c.root, "x11forwarding no"} {
			if err != nil || !strings.Contains(strings.ToLower(string(out)), want+"\n") {
				t.Errorf("%s: no %q, %v:\n%s", name, want, err, out)
			}
		}
	}
	if len(seeds) != 1 {
		t.Errorf("machines that exist would have to be recreated: %v", seeds)
	}
}

// written returns what a user-data writes into a file.
func written(t *testing.T, userData, path string) string {
	t.Helper()
	var config struct {
		Files []struct{ Path, Content string } `yaml:"write_files"`
	}
	if err := yaml.Unmarshal([]byte(userData), &config); err != nil {
		t.Fatal(err)
	}
	for _, f := range config.Files {
		if f.Path == path {
			return f.Content
		}
	}
	t.Fatalf("%s is not written:\n%s", path, userData)
	return ""
}
