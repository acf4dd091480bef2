package file_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// backups returns the bodies of the backups in the directory, by name, and
// fails if anything else but f is there.
func backups(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]string{}
	for _, e := range entries {
		body, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		if e.Name() != "f" {
			found[e.Name()] = string(body)
		}
	}
	return found
}

func TestBackupsAreNumberedAndNeverReplaced(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host) {
		for _, task := range []tasks.Task{
			file.Content{Path: h.Root + "/f", Body: "one\n", Mode: 0o640, Backup: true}, // nothing to keep yet
			file.Content{Path: h.Root + "/f", Body: "two\n", Mode: 0o640, Backup: true},
			file.Line{Path: h.Root + "/f", Line: "three", Backup: true},
			file.Content{Path: h.Root + "/f", Body: "one\n", Mode: 0o644, Backup: true},
			file.Content{Path: h.Root + "/f", Body: "one\n", Mode: 0o640, Backup: true}, // the mode alone
			file.Content{Path: h.Root + "/f", Body: "two\n", Backup: true},              // "one" is kept already
			file.Block{Path: h.Root + "/f", Name: "x", Body: "four", Backup: true},      // and "two"
			file.Content{Path: h.Root + "/f", Body: "", Backup: false},
		} {
			if _, r := h.Apply(task); r.Err() != nil {
				t.Fatalf("%s: %v", task, r.Err())
			}
		}
		got := backups(t, h.Root)
		want := map[string]string{"f.~1~": "one\n", "f.~2~": "two\n", "f.~3~": "two\nthree\n"}
		if len(got) != 3 || got["f.~1~"] != want["f.~1~"] || got["f.~2~"] != want["f.~2~"] || got["f.~3~"] != want["f.~3~"] {
			t.Errorf("backups are %q, want %q", got, want)
		}
		if info, err := os.Stat(h.Root + "/f.~1~"); err != nil || info.Mode() != 0o640 {
			t.Errorf("mode of the first is %v, %v", info.Mode(), err)
		}
	})
}

// A backup never replaces anything at its path.
func TestBackupGoesAroundWhatIsThere(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host) {
		write("d/f", "old", 0o644)(t, h.Root)
		symlink("nowhere", "d/f.~1~")(t, h.Root)
		mkdir(t, h.Root+"/d/f.~2~")
		symlink("f", "d/f.~3~")(t, h.Root)
		if _, r := h.Apply(file.Content{Path: h.Root + "/d/f", Body: "new", Backup: true}); r.Err() != nil {
			t.Fatal(r.Err())
		}
		if body, err := os.ReadFile(h.Root + "/d/f.~4~"); err != nil || string(body) != "old" {
			t.Errorf("the backup is %q, %v", body, err)
		}
	})
}

func TestBackupOfASecretIsPrivate(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host) {
		write("f", "old", 0o644)(t, h.Root)
		if _, r := h.Apply(file.Secret{Path: h.Root + "/f", Body: sh.NewSecret("new"), Mode: 0o640, Backup: true}); r.Err() != nil {
			t.Fatal(r.Err())
		}
		info, err := os.Stat(h.Root + "/f.~1~")
		if err != nil || info.Mode() != 0o600 {
			t.Errorf("mode is %v, %v", info.Mode(), err)
		}
	})
}

// A file that was world-readable may hold a secret that the new mode protects.
func TestBackupIsNotMoreOpenThanTheNewFile(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host) {
		for name, c := range map[string]struct{ old, wanted, backup os.FileMode }{
			"closed": {0o644, 0o600, 0o600},
			"opened": {0o600, 0o644, 0o600},
			"mixed":  {0o664 | os.ModeSetgid, 0o755, 0o644},
			"none":   {0o777, 0o007, 0o007},
		} {
			write(name+"/f", "old", c.old)(t, h.Root)
			path := h.Root + "/" + name + "/f"
			if _, r := h.Apply(file.Content{Path: path, Body: "new", Mode: c.wanted, Owner: stranger(), Backup: true}); r.Err() != nil {
				t.Fatal(r.Err())
			}
			now, err := os.Stat(path)
			if err != nil {
				t.Fatal(err)
			}
			kept, err := os.Stat(path + ".~1~")
			if err != nil || kept.Mode() != c.backup || kept.Sys().(*syscall.Stat_t).Uid != now.Sys().(*syscall.Stat_t).Uid {
				t.Errorf("%s: mode is %v, want %v, %v", name, kept.Mode(), c.backup, err)
			}
		}
	})
}

// A refused file replaces nothing, so it needs no backup. If the backup fails, the file is not
// replaced.
func TestNoBackupOfWhatStays(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host) {
		write("f", "old", 0o644)(t, h.Root)
		c, err := h.Plan(file.Content{Path: h.Root + "/f", Body: "bad", Verify: "! grep -q bad", Backup: true})
		if err != nil {
			t.Fatal(err)
		}
		unchanged(t, h, c.Script(), "")
	})
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, map[string]string{"ln": "echo 'no space left' >&2; exit 1"})
			write("f", "old", 0o644)(t, h.Root)
			c, err := h.Plan(file.Content{Path: h.Root + "/f", Body: "new", Backup: true})
			if err != nil {
				t.Fatal(err)
			}
			unchanged(t, h, c.Script(), "no space left")
		})
	}
}

// Another user's link in place of the old file is not followed for the backup.
func TestBackupDoesNotFollowLinks(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host) {
		write("home/f", "old", 0o644)(t, h.Root)
		write("precious/f", "kept", 0o600)(t, h.Root)
		c, err := h.Plan(file.Content{Path: h.Root + "/home/f", Body: "new", Backup: true})
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Remove(h.Root + "/home/f"); err != nil {
			t.Fatal(err)
		}
		symlink("../precious/f", "home/f")(t, h.Root)
		if r := h.Run(c.Script()); r.Err() != nil {
			t.Fatal(r.Err())
		}
		names, err := filepath.Glob(h.Root + "/home/*")
		if err != nil || !slices.Equal(names, []string{h.Root + "/home/f"}) {
			t.Errorf("there is %s, %v", strings.Join(names, " "), err)
		}
		precious(t, h)
	})
}
