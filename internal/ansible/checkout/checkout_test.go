package checkout

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
}

func TestWhatIsCompared(t *testing.T) {
	client, worker := t.TempDir(), t.TempDir()
	for dir, text := range map[string]string{client: "new", worker: "old"} {
		for _, name := range []string{"project/plays/a", "project/conf/a", "project/.git/HEAD", "project/.ssh/key", "project/many/a", "outside"} {
			write(t, filepath.Join(dir, name), text)
		}
		write(t, dir+"/project/large", "")
		if err := errors.Join(os.Truncate(dir+"/project/large", maxHashed+1), os.Symlink("..", dir+"/project/conf/cycle")); err != nil {
			t.Fatal(err)
		}
	}
	for i := range maxListed / 250 {
		write(t, fmt.Sprintf("%s/project/many/%0250d", client, i), "")
	}
	t.Setenv("HOME", client+"/project")
	listed, err := List(client+"/project/plays", []string{client + "/project/plays", client + "/project"}, func(string) bool { return false })
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", worker+"/project")
	var said string
	v, err := NewVerifier(listed, Options{Top: worker + "/project/plays", Started: time.Now(), Warn: func(text string) { said = "warning: " + text }})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"plays/a": ": a is different", "conf/a": "../conf/a is different",
		"many/a": "warning: ../many is not compared", "large": "warning: ../large is compared with the client's copy only by its size",
		".git/HEAD": "", ".ssh/key": "", "../outside": "", "conf/absent": "", "absent/a": "",
	} {
		said = ""
		if err := v.File(filepath.Join(worker, "project", name)); err != nil {
			said = err.Error()
		}
		if !strings.Contains(said, want) || want == "" && said != "" {
			t.Errorf("%s: got %q, want %q", name, said, want)
		}
	}
	v.Started = time.Now().Add(-time.Hour)
	if err := v.File(worker + "/project/conf/a"); err != nil || !strings.Contains(said, "../conf/a is different on the worker, but has changed since") {
		t.Errorf("a file that has changed during the run: got %q, %v", said, err)
	}
}
