package file_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// bindService is cap_net_bind_service=ep as the kernel stores it.
const bindService = "\x01\x00\x00\x02\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"

func must(t testing.TB, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

// writers returns a task of each kind that replaces the file.
func writers(path string, mode fs.FileMode, owner string) []tasks.Task {
	return []tasks.Task{
		file.Content{Path: path, Body: "a\n", Mode: mode},
		file.Content{Path: path, Body: "b\n", Mode: mode, Owner: owner},
		file.Line{Path: path, Line: "c"},
		file.Block{Path: path, Name: "d"},
		file.Settings{Path: path, Settings: []file.Setting{{Key: "e"}}},
	}
}

func expectFile(t *testing.T, path string, mode fs.FileMode, uid, gid uint32, attributes ...string) {
	t.Helper()
	info, err := os.Stat(path)
	must(t, err)
	if s := info.Sys().(*syscall.Stat_t); info.Mode() != mode || s.Uid != uid || s.Gid != gid {
		t.Errorf("%s has mode %v and owner %d:%d", path, info.Mode(), s.Uid, s.Gid)
	}
	for _, name := range attributes {
		if _, err := syscall.Getxattr(path, name, make([]byte, 64)); err != nil {
			t.Errorf("%s has lost %s: %v", path, name, err)
		}
	}
}

func TestReplacedFileKeepsItsAttributes(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host) {
		const mode = 0o750 | fs.ModeSetuid
		path, past := h.Root+"/f", time.Unix(1e9, 0)
		write("f", "old\n", 0o600)(t, h.Root)
		must(t, os.Chown(path, 1, 12), os.Chmod(path, mode), os.Chtimes(path, past, past),
			syscall.Setxattr(path, "security.capability", []byte(bindService), 0), syscall.Setxattr(path, "user.note", []byte("x"), 0))
		attributes := []string{"security.capability", "user.note"}
		if strings.HasSuffix(t.Name(), "/busybox") {
			attributes = nil // its cp cannot copy them
		}
		for _, task := range writers(path, mode, "1:12") {
			if c, r := h.Apply(task); c.Empty() || r.Err() != nil {
				t.Fatalf("%s: %v", task, r.Err())
			}
			expectFile(t, path, mode, 1, 12, attributes...)
			if info, err := os.Stat(path); err != nil || info.ModTime().Equal(past) {
				t.Errorf("%s keeps the old time: %v", task, err)
			}
		}
	})
}

// asNobody returns the host as the user 65534, who is also in the group 12.
func asNobody(t *testing.T, h *taskstest.Host) *taskstest.Host {
	t.Helper()
	for _, dir := range append([]string{h.Root}, h.Shell.Path...) {
		for ; strings.HasPrefix(dir, os.TempDir()+"/"); dir = filepath.Dir(dir) {
			must(t, os.Chmod(dir, 0o755))
		}
	}
	must(t, os.Chown(h.Root, 65534, 65534))
	user := *h
	user.Shell.Argv = append([]string{"/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--groups=12"}, h.Shell.Argv...)
	return &user
}

func TestUserUpdatesOwnReadOnlyFile(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host) {
		path, user := h.Root+"/f", asNobody(t, h)
		write("f", "old\n", 0o400)(t, h.Root)
		must(t, os.Chown(path, 65534, 12))
		for _, task := range writers(path, 0o400, "65534:12") {
			if c, r := user.Apply(task); c.Empty() || r.Err() != nil {
				t.Fatalf("%s: %v", task, r.Err())
			}
			expectFile(t, path, 0o400, 65534, 12)
		}
	})
}

func TestUserDoesNotTakeAFileFromItsOwner(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host) {
		path, user := h.Root+"/f", asNobody(t, h)
		write("f", "old\n", 0o660)(t, h.Root)
		for owner, ids := range map[string][2]int{"1:12": {1, 12}, "65534:1": {65534, 1}} {
			must(t, os.Chown(path, ids[0], ids[1]))
			for _, task := range writers(path, 0o660, owner)[:3] {
				c, err := user.Plan(task)
				must(t, err)
				unchanged(t, user, c.Script(), "run as its owner or as root")
			}
		}
	})
}

func TestRecursiveOwnerLeavesCorrectEntriesAlone(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host) {
		write("d/helper", "", 0o755|fs.ModeSetuid)(t, h.Root)
		write("d/e/stray", "", 0o644)(t, h.Root)
		write("d/e/other", "", 0o644)(t, h.Root)
		must(t, os.Chown(h.Root+"/d/e/stray", 1, 0), os.Chown(h.Root+"/d/e/other", 0, 4711),
			syscall.Setxattr(h.Root+"/d/helper", "security.capability", []byte(bindService), 0))
		_, r := h.Apply(file.Attributes{Path: h.Root + "/d", Owner: "root:root", Recursive: true})
		must(t, r.Err())
		expectFile(t, h.Root+"/d/helper", 0o755|fs.ModeSetuid, 0, 0, "security.capability")
		expectFile(t, h.Root+"/d/e/stray", 0o644, 0, 0)
		expectFile(t, h.Root+"/d/e/other", 0o644, 0, 0)
	})
}

func TestNewOwnerGetsNoSetIDBits(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host) {
		const owner = "root:root"
		dir := h.Root + "/d"
		for _, task := range []tasks.Task{
			file.Content{Path: dir + "/f", Body: "new\n", Owner: owner, Backup: true},
			file.Content{Path: dir + "/f", Body: "old\n", Owner: owner},
			file.Secret{Path: dir + "/f", Body: sh.NewSecret("new"), Owner: owner, Backup: true},
			file.Attributes{Path: dir + "/f", Owner: owner},
			file.Attributes{Path: dir, Owner: owner, Recursive: true},
			file.Tree{Path: dir, Owner: owner, Entries: []file.Entry{{Name: "f", Body: "new\n"}}},
		} {
			must(t, os.RemoveAll(dir))
			write("d/f", "old\n", 0o755)(t, h.Root)
			must(t, os.Chown(dir+"/f", 1, 1), os.Chmod(dir+"/f", 0o755|fs.ModeSetuid|fs.ModeSetgid))
			_, r := h.Apply(task)
			must(t, r.Err())
			if r := h.Run(sh.Cmd("find", dir, "-perm", "/6000")); r.Err() != nil || r.Stdout != "" {
				t.Errorf("%s leaves set-id bits on %q: %v", task, r.Stdout, r.Err())
			}
		}
	})
}

func TestEditFollowsOnlyATrustedLink(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host) {
		write("real/f", "a\n", 0o640)(t, h.Root)
		mkdir(t, h.Root+"/d")
		symlink("real/f", "via")(t, h.Root)
		symlink("../via", "d/l")(t, h.Root)
		_, r := h.Apply(file.Line{Path: h.Root + "/d/l", Line: "b"})
		body, err := os.ReadFile(h.Root + "/real/f")
		if target, _ := os.Readlink(h.Root + "/d/l"); r.Err() != nil || string(body) != "a\nb\n" || target != "../via" {
			t.Errorf("the file holds %q, and the link leads to %q: %v, %v", body, target, r.Err(), err)
		}
		must(t, os.Lchown(h.Root+"/via", 1, 1))
		if _, err := h.Plan(file.Line{Path: h.Root + "/d/l", Line: "c"}); err == nil || !strings.Contains(err.Error(), "a link that root created") {
			t.Errorf("another user's link: %v", err)
		}
	})
}
