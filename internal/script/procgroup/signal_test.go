package procgroup_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/script/procgroup"
)

// A mock of kill records its arguments, so that a wrong call does no harm.
func TestSignalGroup(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "kill"), []byte("#!/bin/sh\necho \"program $*\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ shell, before, want string }{
		"builtin": {"dash", "kill() { echo \"own $*\"; }\n", "own -TERM -12345\n"},
		"program": {"bash", "enable -n kill\n", "program -TERM -- -12345\n"},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.Command(c.shell, "-c", c.before+procgroup.Signal+"signal_group TERM 12345")
			cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"))
			if got, err := cmd.CombinedOutput(); err != nil || string(got) != c.want {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}

// Every script of the project leaves it to signal_group to signal a group.
func TestNothingElseSignalsGroups(t *testing.T) {
	group := regexp.MustCompile(`\bkill( +-[^ ]+)* +["']?-["']?[$%]`)
	for _, bad := range []string{`kill -TERM "-$3"`, `kill -0 -%[1]d`, `kill -$_s -"$_p"`} {
		if !group.MatchString(bad) {
			t.Fatalf("%s is not found", bad)
		}
	}
	root, seen := filepath.Join("..", "..", ".."), 0
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path != root && strings.HasPrefix(d.Name(), ".") {
			return fs.SkipDir
		}
		if dir, _ := filepath.Abs(filepath.Dir(path)); d.IsDir() || filepath.Base(dir) == "procgroup" || !strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, ".sh") {
			return nil
		}
		if strings.Contains(path, "testdata") {
			return nil // what the Go files generate
		}
		seen++
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if found := group.Find(text); found != nil {
			t.Errorf("%s: %s: use procgroup.Signal", path, found)
		}
		return nil
	})
	if err != nil || seen < 500 {
		t.Fatalf("%d files read: %v", seen, err)
	}
}
