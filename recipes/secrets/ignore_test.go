package secrets_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/recipes/secrets"
)

// put writes files below a directory, with the directories that they need.
func put(t *testing.T, dir string, files ...string) {
	t.Helper()
	for _, file := range files {
		path := filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte("mine\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func keep(t *testing.T, dir, name string) {
	t.Helper()
	if _, err := secrets.New(dir, false).Secret(name, 32); err != nil {
		t.Fatal(err)
	}
}

// Once hrun writes to a store without a .gitignore, git adds only files that are safe to publish.
func TestGitTakesNoSecret(t *testing.T) {
	checkout := t.TempDir()
	dir := secrets.Beside(checkout)
	put(t, dir, "ssh-ca", "recipients", "smtp.age", "../known_hosts", "../issued")
	keep(t, dir, "machine-keys")
	put(t, dir, "../recipients")
	cmd := exec.Command("sh", "-c", "git init -q && git ls-files --others --exclude-standard")
	cmd.Dir = checkout
	out, err := cmd.CombinedOutput()
	if want := ".hrun/known_hosts\n.hrun/recipients\n.hrun/secrets/smtp.age\n"; err != nil || string(out) != want {
		t.Errorf("git takes %q, %v, want %q", out, err, want)
	}
}

// An existing .gitignore is kept, and a directory that is not next to an inventory gets none, since it
// may hold other files.
func TestNothingIsIgnoredUnasked(t *testing.T) {
	checkout := t.TempDir()
	put(t, checkout, ".hrun/.gitignore")
	keep(t, secrets.Beside(checkout), "key")
	if got, err := os.ReadFile(filepath.Join(checkout, ".hrun/.gitignore")); err != nil || string(got) != "mine\n" {
		t.Errorf("the .gitignore is now %q, %v", got, err)
	}
	elsewhere := t.TempDir()
	keep(t, filepath.Join(elsewhere, "secrets"), "key")
	if files, err := os.ReadDir(elsewhere); err != nil || len(files) != 1 {
		t.Errorf("beside the store there is %v, %v", files, err)
	}
}
