package file_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// inBatches is a tree as a run plans it.
type inBatches struct{ file.Tree }

func (b inBatches) Plan(got string) (tasks.Change, error) { return filetree.Plan(b.Tree, got) }

// numbered returns files in a directory, whose bodies have about that many bytes.
func numbered(dir string, count, size int) (entries []file.Entry) {
	for i := range count {
		entries = append(entries, file.Entry{Name: filepath.Join(dir, fmt.Sprint("f", i)), Body: fmt.Sprintln(i) + strings.Repeat("x", size)})
	}
	return entries
}

// unusual has parents before their entries.
func unusual() []file.Entry {
	return []file.Entry{
		{Name: "it's a", Mode: fs.ModeDir | 0o750 | fs.ModeSetgid},
		{Name: "it's a-b", Body: "sorts before the entries of its neighbor"},
		{Name: "it's a/-b \"c\"", Mode: fs.ModeDir},
		{Name: "it's a/-b \"c\"/x\\y\r", Body: "-n %s \\c '\n\n"},
		{Name: "it's a/$n", Body: "é", Mode: 0o400},
		{Name: "it's a/link", Mode: fs.ModeSymlink, Target: "-b \"c\""},
		{Name: "up", Mode: fs.ModeSymlink, Target: ".."},
		{Name: "empty", Mode: fs.ModeDir | 0o700},
		{Name: "bin", Body: "\x00\xff\x81", Mode: 0o755 | fs.ModeSetuid},
		{Name: "*"},
		{Name: ".hidden", Body: "h"},
		{Name: "locked", Mode: fs.ModeDir},
		{Name: "locked/read-only", Mode: fs.ModeDir | 0o555},
	}
}

// taskOf returns the task that makes one entry by itself.
func taskOf(tree file.Tree, e file.Entry) tasks.Task {
	path := tree.Path + "/" + e.Name
	switch e.Mode.Type() {
	case fs.ModeDir:
		return file.Directory{Path: path, Mode: e.Mode &^ fs.ModeDir, Owner: tree.Owner}
	case fs.ModeSymlink:
		return file.Link{Path: path, Target: e.Target}
	}
	return file.Content{Path: path, Body: e.Body, Mode: e.Mode, Owner: tree.Owner}
}

// listing describes all below a directory, with the access control lists.
func listing(t *testing.T, dir string) string {
	t.Helper()
	var lines strings.Builder
	must(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		must(t, err)
		status := info.Sys().(*syscall.Stat_t)
		fmt.Fprintf(&lines, "%q %v %d:%d", strings.TrimPrefix(path, dir), info.Mode(), status.Uid, status.Gid)
		if info.Mode().Type() == fs.ModeSymlink {
			target, err := os.Readlink(path)
			fmt.Fprintf(&lines, " %q\n", target)
			return err
		}
		for _, name := range []string{"system.posix_acl_access", "system.posix_acl_default"} {
			list := make([]byte, 64)
			n, _ := syscall.Getxattr(path, name, list) // most have none
			fmt.Fprintf(&lines, " %x", list[:max(n, 0)])
		}
		body, _ := os.ReadFile(path) // a directory has none
		fmt.Fprintf(&lines, " %q\n", body)
		return nil
	}))
	return lines.String()
}

// working returns the scripts of a change that do something.
func working(c tasks.Change) (scripts []sh.Script) {
	for _, s := range c.Steps {
		if s.Do != ":" {
			scripts = append(scripts, s.Do)
		}
	}
	return scripts
}

func planOf(t *testing.T, h *taskstest.Host, task tasks.Task) tasks.Change {
	t.Helper()
	c, err := h.Plan(task)
	must(t, err)
	return c
}

func TestBatchGivesWhatSingleTasksWould(t *testing.T) {
	testenv.NeedRoot(t)
	for name, c := range map[string]struct {
		owner      string
		user       int
		defaultACL bool
	}{
		"with an owner":       {owner: "daemon:12"},
		"under a default ACL": {defaultACL: true},
		"as a user":           {user: 65534},
	} {
		t.Run(name, func(t *testing.T) {
			each(t, func(t *testing.T, h *taskstest.Host) {
				if c.user != 0 {
					h = asNobody(t, h)
				}
				tree := func(name string) file.Tree {
					path := h.Root + "/" + name
					must(t, os.Mkdir(path, 0o700), os.Chown(path, c.user, 12), os.Chmod(path, 0o755|fs.ModeSetgid))
					if c.defaultACL {
						must(t, syscall.Setxattr(path, "system.posix_acl_default", accessList(7), 0))
					}
					return file.Tree{Path: path, Mode: 0o755 | fs.ModeSetgid, Owner: c.owner, Entries: unusual()}
				}
				batched, single := tree("batched"), tree("single")
				change, r := h.Apply(inBatches{batched})
				must(t, r.Err())
				if scripts := len(working(change)); scripts > 4 {
					t.Errorf("%d scripts, want at most those of a batch, the tree and the two locked directories", scripts)
				}
				_, r = h.Apply(file.Directory{Path: single.Path, Mode: single.Mode, Owner: single.Owner})
				must(t, r.Err())
				for _, e := range single.Entries {
					_, r = h.Apply(taskOf(single, e))
					must(t, r.Err())
				}
				if diff := udiff.Unified("single", "batched", listing(t, single.Path), listing(t, batched.Path)); diff != "" {
					t.Error(diff)
				}
			})
		})
	}
}

func TestBatchesConform(t *testing.T) {
	tree := func(entries ...[]file.Entry) func(string) tasks.Task {
		return func(root string) tasks.Task {
			return inBatches{file.Tree{Path: root + "/d", Entries: slices.Concat(entries...), Purge: true}}
		}
	}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "unusual entries", Task: tree(unusual())},
		taskstest.Case{Name: "more than fits into one", Task: tree(numbered("a/large", 24, 100<<10), numbered("a/small", 8, 1))},
		taskstest.Case{Name: "among old entries", Task: tree(numbered("", 12, 1), numbered("old", 12, 1)), Setup: func(t testing.TB, root string) {
			write("d/f3", "other", 0o600)(t, root)
			symlink("f3", "d/f4")(t, root)
			write("d/old/f0", "other", 0o644)(t, root)
			write("d/old/unwanted", "", 0o644)(t, root)
		}},
	)
}

func TestLargeTreeHasFewScriptsOfBoundedSize(t *testing.T) {
	var entries []file.Entry
	for i := range 100 {
		entries = append(entries, numbered(fmt.Sprint("modules/", i, "/lib"), 10, 8<<10)...)
	}
	entries = append(entries, numbered(strings.Repeat("long", 50), 1000, 0)...)
	entries = append(entries, numbered("", 3000, 0)...)
	c, err := filetree.Plan(file.Tree{Path: "/srv/app", Entries: entries}, "absent\n")
	must(t, err)
	scripts := working(c)
	if len(scripts) > 25 {
		t.Errorf("%d scripts, want at most 25", len(scripts))
	}
	for _, s := range scripts {
		if commands := strings.Count(string(s), "&&\n"); len(s) > 3<<20 || commands > 2100 {
			t.Errorf("a script has %d bytes and %d commands", len(s), commands)
		}
		for line := range strings.Lines(string(s)) {
			if len(line) > 64<<10 {
				t.Errorf("a command has %d bytes", len(line))
			}
		}
	}
}

func TestFailedBatchCreatesNothing(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		for command, c := range map[string]struct{ script, reason string }{
			"base64": {"echo short", "incomplete write"},
			"chmod":  {"echo refused >&2; exit 1", "refused"},
			"ln":     {"echo refused >&2; exit 1", "refused"},
			"sync":   {"echo refused >&2; exit 1", "refused"},
		} {
			t.Run(kind+"/"+command, func(t *testing.T) {
				h := taskstest.NewHost(t, kind, map[string]string{command: c.script})
				must(t, os.Chmod(h.Root, 0o755))
				unchanged(t, h, planOf(t, h, inBatches{file.Tree{Path: h.Root, Entries: unusual()}}).Script(), c.reason)
			})
		}
	}
}

func TestBatchOnAFullDisk(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host) {
		r := onTmpfs(t, h, "size=16k", "chmod 755 \"$ROOT/d\"", inBatches{file.Tree{Path: h.Root + "/d", Entries: numbered("sub", 10, 4000)}})
		if r.Status != 1 || r.Stdout != "f\nold\n" || !strings.Contains(r.Stderr, "No space left on device") {
			t.Errorf("exited with %d, left %q, said %q", r.Status, r.Stdout, r.Stderr)
		}
	})
}

func TestBatchIsSyncedBeforeItAppears(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, map[string]string{"sync": `echo "$* | $(ls "$ROOT/d")" >>"$ROOT/log"`})
			_, r := h.Apply(inBatches{file.Tree{Path: h.Root + "/d", Entries: numbered("a", 7, 0)}})
			log, err := os.ReadFile(h.Root + "/log")
			must(t, r.Err(), err)
			if want := "-d ./a/f0 ./a/f1 ./a/f2 ./a/f3 ./a/f4 ./a/f5 ./a/f6 ./a | \n-d .. | a\n"; string(log) != want {
				t.Errorf("synced %q, want %q", log, want)
			}
		})
	}
}

// killBatch leaves what SIGKILL would after the tree's entries are staged, and returns the staging directory.
func killBatch(t *testing.T, kind string) (h *taskstest.Host, tree inBatches, staged string) {
	t.Helper()
	h = taskstest.NewHost(t, kind, map[string]string{"sync": `[ -e "$ROOT/killed" ] || { : >"$ROOT/killed"; kill -KILL 0; }`})
	tree = inBatches{file.Tree{Path: h.Root + "/d", Entries: numbered("a/b", 8, 0), Purge: true}}
	mkdir(t, h.Root+"/state")
	write("apply", `hrun_state=$ROOT/state`+"\n"+string(planOf(t, h, tree).Script()), 0o600)(t, h.Root)
	h.Run(`/usr/bin/setsid --wait sh "$ROOT/apply"; :`)
	left, err := filepath.Glob(tree.Path + "/*")
	if err != nil || len(left) != 1 || !strings.Contains(left[0], "/.hrun.") {
		t.Fatalf("left %q, %v, want a staging directory", left, err)
	}
	return h, tree, left[0]
}

func TestNextRunRemovesAKilledBatch(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h, _, staged := killBatch(t, kind)
			h.Run(`hrun_state=$ROOT/state` + "\n" + atomicwrite.Recover)
			if _, err := os.Lstat(staged); !os.IsNotExist(err) {
				t.Errorf("%s is still there: %v", staged, err)
			}
		})
	}
}

// A crash of the host may lose the note of the staging directory. The next write then removes it, although
// the purge has planned to.
func TestPurgeAfterACrash(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h, tree, staged := killBatch(t, kind)
			past := time.Now().Add(-2 * time.Hour)
			must(t, os.Chtimes(staged, past, past))
			_, r := h.Apply(tree)
			if left := planOf(t, h, tree); r.Err() != nil || !left.Empty() {
				t.Errorf("%v, left %q", r.Err(), fields(left))
			}
		})
	}
}
