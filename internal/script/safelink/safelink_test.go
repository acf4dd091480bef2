package safelink_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// links are those of the hosts, and who has made them: user 4 if the name ends in "4".
var links = map[string]string{
	"relative":         "real",
	"absolute":         "$ROOT/real",
	"deep/up":          "../chain/sub/..//",
	"chain":            "./absolute/",
	"it's $x":          "real",
	"foreign4":         "real",
	"to-foreign":       "foreign4/sub",
	"through-foreign4": "real/",
	"loop":             "loop",
	"nowhere":          "none",
}

func newHost(t *testing.T, kind string, commands map[string]string) *taskstest.Host {
	t.Helper()
	h := taskstest.NewHost(t, kind, commands)
	for _, d := range []string{"real/sub", "deep"} {
		must(t, os.MkdirAll(filepath.Join(h.Root, d), 0o755))
	}
	for name, target := range links {
		path := filepath.Join(h.Root, name)
		must(t, os.Symlink(strings.ReplaceAll(target, "$ROOT", h.Root), path))
		if strings.HasSuffix(name, "4") {
			must(t, os.Lchown(path, 4, 4))
		}
	}
	return h
}

func TestOnlyOwnLinksAreFollowed(t *testing.T) {
	testenv.NeedRoot(t)
	for _, kind := range append(taskstest.Kinds(), "ash") {
		h := newHost(t, kind, nil)
		var all, want strings.Builder
		for _, c := range []struct{ dir, leads, refused string }{
			{dir: "", leads: ""},
			{dir: "/real/sub", leads: "/real/sub"},
			{dir: "/relative", leads: "/real"},
			{dir: "/relative/sub", leads: "/real/sub"},
			{dir: "/absolute/sub", leads: "/real/sub"},
			{dir: "/deep/up/sub", leads: "/real/sub"},
			{dir: "/it's $x/sub", leads: "/real/sub"},
			{dir: "/foreign4", refused: "/foreign4"},
			{dir: "/foreign4/sub", refused: "/foreign4"},
			{dir: "/to-foreign", refused: "/foreign4"},
			{dir: "/through-foreign4/sub", refused: "/through-foreign4"},
		} {
			dir := h.Root + c.dir
			all.WriteString("(\n" + string(safelink.Check(dir)) + ") 2>&1; echo $?\n")
			all.WriteString(string(safelink.In(dir, "pwd -P")) + " 2>&1; echo $?\n")
			if c.refused == "" {
				want.WriteString("0\n" + h.Root + c.leads + "\n0\n")
				continue
			}
			says := h.Root + c.refused + " is a link that sync created, and is not followed: run as that user, or create the link as root\n2\n"
			want.WriteString(says + says)
		}
		all.WriteString("SUDO_UID=4\n" + string(safelink.Check(h.Root+"/to-foreign")+safelink.In(h.Root+"/to-foreign", "pwd -P")))
		want.WriteString(h.Root + "/real/sub\n")
		if r := h.Run(sh.Script(all.String())); r.Stdout != want.String() {
			t.Errorf("%s: got\n%swant\n%s%s", kind, r.Stdout, want.String(), r.Stderr)
		}
	}
}

// Missing directories and dangling links are left for the probe to report.
func TestMissingDirectories(t *testing.T) {
	testenv.NeedRoot(t)
	for _, kind := range taskstest.Kinds() {
		h := newHost(t, kind, nil)
		for _, dir := range []string{"/none", "/loop/a", "/nowhere/a", "/relative/none"} {
			r := h.Run(sh.Script(safelink.Check(h.Root+dir)) + "echo looked\n" + safelink.In(h.Root+dir, "echo entered"))
			if r.Status == 0 || r.Stdout != "looked\n" {
				t.Errorf("%s, %s: status %d, %s%s", kind, dir, r.Status, r.Stdout, r.Stderr)
			}
		}
	}
}

// The user to whom the directory belongs has a link that root has made, and shows it to
// whoever looks at it, but another one to whoever follows or reads it.
func TestLinkExchangedWhileItIsLookedAt(t *testing.T) {
	testenv.NeedRoot(t)
	const exchange = `mv "$ROOT/shown" "$ROOT/aside" && mv "$ROOT/hidden4" "$ROOT/shown"
/bin/busybox readlink "$@"
mv "$ROOT/shown" "$ROOT/hidden4" && mv "$ROOT/aside" "$ROOT/shown"`
	for _, kind := range taskstest.Kinds() {
		h := newHost(t, kind, map[string]string{"readlink": exchange})
		must(t, os.Symlink("deep", h.Root+"/shown"))
		must(t, os.Symlink("real", h.Root+"/hidden4"))
		must(t, os.Lchown(h.Root+"/hidden4", 4, 4))
		for changed := changed(t, h.Root+"/shown"); changed == changedNow(t, h.Root); {
			continue // the clock of the file system ticks every few milliseconds
		}
		r := h.Run(safelink.In(h.Root+"/shown", "pwd -P"))
		if r.Status == 0 || !strings.Contains(r.Stderr, "/shown is a link that ") {
			t.Errorf("%s: status %d, %s%s", kind, r.Status, r.Stdout, r.Stderr)
		}
	}
}

// changed returns when the link got its name.
func changed(t *testing.T, path string) syscall.Timespec {
	t.Helper()
	info, err := os.Lstat(path)
	must(t, err)
	return info.Sys().(*syscall.Stat_t).Ctim
}

// changedNow returns what the clock of the file system says.
func changedNow(t *testing.T, root string) syscall.Timespec {
	t.Helper()
	path := root + "/now"
	must(t, os.WriteFile(path, nil, 0o600))
	defer func() { must(t, os.Remove(path)) }()
	return changed(t, path)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
