package file_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// A file that something is mounted on, as in many containers, is written in place.
func TestContentOfAMountedFile(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host) {
		write("hosts", "old\n", 0o600)(t, h.Root)
		write("outside", "old\n", 0o600)(t, h.Root)
		c, err := h.Plan(file.Content{Path: h.Root + "/hosts", Body: "new\n", Mode: 0o640})
		if err != nil {
			t.Fatal(err)
		}
		mounted := *h
		mounted.Shell.Argv = append([]string{"unshare", "-m"}, h.Shell.Argv...)
		r := mounted.Run(`mount --bind "$ROOT/outside" "$ROOT/hosts" || exit 99` + "\n" + c.Script())
		got, _ := os.ReadFile(h.Root + "/outside")
		if info, err := os.Stat(h.Root + "/outside"); r.Err() != nil || string(got) != "new\n" || err != nil || info.Mode() != 0o640 {
			t.Errorf("%v: %q, %v, %v", r.Err(), got, info.Mode(), err)
		}
	})
}

// The next write removes temporary files from a crash, which may hold a secret. Those that may be in
// use stay.
func TestLeftCandidatesAreRemoved(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host) {
		write(".hrun.000old/f", "secret", 0o600)(t, h.Root)
		write(".hrun.000new/f", "secret", 0o600)(t, h.Root)
		write(".hrun.notes.txt", "of a person", 0o600)(t, h.Root)
		past := time.Now().Add(-2 * time.Hour)
		for _, name := range []string{".hrun.000old", ".hrun.notes.txt"} {
			if err := os.Chtimes(filepath.Join(h.Root, name), past, past); err != nil {
				t.Fatal(err)
			}
		}
		if _, r := h.Apply(file.Content{Path: h.Root + "/a", Body: "x"}); r.Err() != nil {
			t.Fatal(r.Err())
		}
		for name, stays := range map[string]bool{".hrun.000old": false, ".hrun.000new": true, ".hrun.notes.txt": true, "a": true} {
			if _, err := os.Stat(filepath.Join(h.Root, name)); (err == nil) != stays {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
