package forecast

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestDiskReadsEachThingOnceAndOnDemand(t *testing.T) {
	h := newHost(t)
	for _, c := range []struct {
		what  string
		read  func()
		trips int
	}{
		{"a cause while no file changes", func() { h.Cause(effect.Path.Of("/etc/group")) }, 0},
		{"a path with its directories", func() { _, _ = h.Lstat("/etc/app/sub/deep") }, 1},
		{"its content", func() { _, _ = h.Content(effect.File{Path: "/etc/app/sub/deep"}) }, 1},
		{"a hidden path", func() { _, _ = h.Lstat("/secret/a/b") }, 1},
		{"a path with a newline", func() { h.wantFiles(paths{"/etc/a\nb": "unpredictable"}) }, 0},
		{"a tree and its files", func() { _, _ = h.Below("/etc/app") }, 2},
		{"an unreadable tree", func() { _, _ = h.Below("/secret") }, 1},
		{"the present owner", func() { _ = h.Set("/etc", effect.Attributes{Owner: "root", Group: "0"}) }, 0},
		{"an account", func() { _ = h.Set("/etc", effect.Attributes{Owner: "nobody"}) }, 1},
	} {
		h.scripts = nil
		c.read()
		c.read()
		equal(t, "round trips for "+c.what, len(h.scripts), c.trips)
	}
}

func TestExpectedPathsShareARoundTrip(t *testing.T) {
	h := newHost(t)
	expected := alters(effect.Path.Of("/etc/current/sub", "relative", "/etc/a\nb", "/secret/a/../b"), effect.Mentioned.Of("/srv/team"), effect.Unit.Of("/unit")).Alters
	h.disk.Expected = func() []effect.Resource {
		defer func() { expected = nil }()
		return expected
	}
	for _, name := range []string{"/etc/group", "/srv/team", "/srv/fifo", "/etc/current/sub"} {
		_, _ = h.Lstat(name)
	}
	asked := strings.NewReplacer(string(identify+describe), "", "'", "").Replace(strings.Join(h.scripts, ""))
	equal(t, "scripts", asked, "describe /etc /etc/current /etc/current/sub /etc/group /secret /secret/a /srv /srv/team\n"+
		"describe /etc/app /etc/app/sub /srv/fifo\n") // by now the link is known
}

func TestLargeFilesAndTreesAreNotRead(t *testing.T) {
	for excess, want := range []string{"", "unpredictable"} {
		h := newHost(t)
		_, err := h.disk.content("/etc/group", 8<<20+int64(excess))
		equal(t, fmt.Sprint("8 MiB plus ", excess), showError(err), want)
		for i := range 4999 + excess {
			h.files[fmt.Sprint("/srv/team/", i)] = file("")
		}
		_, err = h.disk.list("/srv/team")
		equal(t, fmt.Sprint("5000 paths plus ", excess), showError(err), want)
		equal(t, "the listing has room to show an excess", strings.Contains(h.scripts[len(h.scripts)-1], "5001"), true)
	}
}

func TestNothingIsPredictedFromADiskThatCannotBeRead(t *testing.T) {
	for _, fails := range []bool{true, false} {
		h := newHost(t)
		h.wantFiles(paths{"/etc/app": "dir 755 root:root"})
		h.disk.Run = nil
		if fails {
			h.disk.Run = func(script sh.Script) (string, bool) {
				out, _ := h.run(script)
				return out, false
			}
		}
		read := func() []string {
			_, status := h.Lstat("/etc/missing")
			_, content := h.disk.content("/etc/group", 1)
			_, tree := h.disk.list("/etc/app")
			return []string{showError(status), showError(content), showError(tree), showError(h.Set("/etc", effect.Attributes{Owner: "7"}))}
		}
		equal(t, "errors", read(), []string{"unpredictable", "unpredictable", "unpredictable", "unpredictable"})
		if !fails {
			h.disk.Run = h.run
			equal(t, "errors once the host may be asked", read(), []string{"", "", "", ""})
		}
	}
}

func TestStatusIsHiddenUnlessItIsWellFormed(t *testing.T) {
	for line, want := range map[string]*effect.File{
		"89ed 12 3 8:9 5 6 bob:domain users": {Type: effect.Regular, Mode: 0o4755, Size: 12, Links: 3, Inode: "8:9", UID: 5, GID: 6, User: "bob", Group: "domain users"},
		"4000 0 0 8:9 5 6 UNKNOWN:UNKNOWN":   {Type: effect.Directory, Inode: "8:9", UID: 5, GID: 6, User: "5", Group: "6"},
		"6000 0 0 8:9 5 6 :":                 {Type: effect.Special, Inode: "8:9", UID: 5, GID: 6, User: "5", Group: "6"},
		"4000 0 0 8:9":                       nil,
		"4000 0 0 8:9 5 6":                   nil,
		"4000 0 0 8:9 ? 6 a:b":               nil,
		"4000 0 0 8:9 5 ? a:b":               nil,
		"? 0 0 8:9 5 6 a:b":                  nil,
	} {
		equal(t, line, parseStatus(line), want)
	}
}

func TestControlNodeOnlyTellsWherePathsLead(t *testing.T) {
	top := t.TempDir()
	in := func(name string) string { return filepath.Join(top, name) }
	err := errors.Join(os.WriteFile(in("file"), nil, 0o600), os.WriteFile(in("other"), nil, 0o600), os.Link(in("file"), in("hard")), os.Symlink("file", in("soft")))
	if err != nil {
		t.Fatal(err)
	}
	h := newHost(t)
	h.disk = ControlNode()
	h.declare("script", effect.Path.Of(in("file")))
	h.wantCauses(effect.Path, paths{in("soft"): "script", in("hard"): "script", in("other"): ""})
	h.wantFiles(paths{in("missing"): "absent", in(strings.Repeat("long", 100)): "unpredictable"})
	equal(t, "writing", showError(write(in("new"), "")(h)), "unpredictable")
}
