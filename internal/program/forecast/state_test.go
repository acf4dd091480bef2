package forecast

import (
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

func TestLaterTasksSeeTheResultOfAChange(t *testing.T) {
	for rule, c := range map[string]struct {
		edits []edit
		want  paths
	}{
		"a new file belongs to the account":      {[]edit{write("/etc/new", "text")}, paths{"/etc/new": "file 640 alice:users text"}},
		"a setgid directory passes on its group": {[]edit{write("/srv/team/new", "text")}, paths{"/srv/team/new": "file 640 alice:staff text"}},
		"a link above the name is followed":      {[]edit{write("/etc/current/notes", "text")}, paths{"/etc/app/notes": "file 640 alice:users text"}},
		"a link at the name is replaced": {
			[]edit{write("/etc/absolute", "text")},
			paths{"/etc/absolute": "file 640 alice:users text", "/etc/app/app.conf": "file 644 root:root port=80"},
		},
		"removing a link leaves its target": {[]edit{remove("/etc/current")}, paths{"/etc/current": "absent", "/etc/app": "dir 755 root:root"}},
		"a directory is removed with all below it": {
			[]edit{write("/etc/app/new", "text"), write("/etc/apple", "text"), remove("/etc/app")},
			paths{"/etc/app": "absent", "/etc/app/new": "orphan", "/etc/app/sub/deep": "orphan", "/etc/apple": "file 640 alice:users text"},
		},
		"a directory that is created again is empty": {
			[]edit{chmod("/etc/app/notes", 0o600), remove("/etc/app"), mkdir("/etc/app")},
			paths{"/etc/app": "dir 750 alice:users", "/etc/app/notes": "absent"},
		},
		"a new mode keeps the owner and the content": {
			[]edit{chmod("/", 0o711), chmod("/etc/app", 0o750), chmod("/etc/app/notes", 0o600)},
			paths{"/": "dir 711 root:root", "/etc/app": "dir 750 root:root", "/etc/app/notes": "file 600 root:root none"},
		},
		"attributes hold for all names of a file": {[]edit{chmod("/srv/data/one", 0o600)}, paths{"/srv/backup/one": "file 600 root:root twice, 2 names"}},
		"replacing one name leaves the other": {
			[]edit{write("/srv/data/one", "text")},
			paths{"/srv/data/one": "file 640 alice:users text", "/srv/backup/one": "file 644 root:root twice"},
		},
		"a new hard link shares the file": {
			[]edit{hardLink("/srv/new", "/etc/app/notes"), chmod("/srv/new", 0o600)},
			paths{"/srv/new": "file 600 root:root none, 2 names", "/etc/app/notes": "file 600 root:root none, 2 names"},
		},
		"a hard link outlives its source":           {[]edit{hardLink("/srv/new", "/etc/app/notes"), remove("/etc/app/notes")}, paths{"/srv/new": "file 644 root:root none"}},
		"a hard link to a symbolic link is one too": {[]edit{hardLink("/etc/new", "/etc/current")}, paths{"/etc/new": "link to app"}},
	} {
		t.Run(rule, func(t *testing.T) {
			h := newHost(t)
			h.plan("change", c.edits...)
			h.wantFiles(c.want)
		})
	}
}

func TestNewFilesGetAFullStatus(t *testing.T) {
	h := newHost(t)
	h.plan("change", write("/srv/team/f", "text"), mkdir("/srv/d"), symlink("/srv/l", "elsewhere"), chmod("/srv/l", 0o600))
	for _, want := range []effect.File{
		{Path: "/srv/team/f", Type: effect.Regular, Mode: 0o640, Size: 4, Inode: "0:1", GID: 50, Group: "staff"},
		{Path: "/srv/d", Type: effect.Directory, Mode: 0o750, Size: 4096, Inode: "0:2", GID: 100, Group: "users"},
		{Path: "/srv/l", Type: effect.Link, Mode: 0o777, Size: 9, Inode: "0:3", GID: 100, Group: "users", Target: "elsewhere"},
	} {
		want.UID, want.User, want.Links = 1000, "alice", 1
		got, _ := h.Lstat(want.Path)
		equal(t, want.Path, got, want)
	}
}

func TestChangeThatMakesNoDifferenceIsIgnored(t *testing.T) {
	writeWith := func(a effect.Attributes) edit {
		return func(s effect.State) error { return s.Write("/etc/new", effect.Text("text"), a) }
	}
	for name, c := range map[string]struct {
		edit    edit
		changed string
	}{
		"the same file":            {write("/etc/new", "text"), ""},
		"another text":             {write("/etc/new", "more"), "/etc/new"},
		"another mode":             {writeWith(effect.Attributes{Mode: 0o600}), "/etc/new"},
		"another owner":            {writeWith(effect.Attributes{Mode: 0o640, Owner: "bob"}), "/etc/new"},
		"another group":            {writeWith(effect.Attributes{Mode: 0o640, Group: "staff"}), "/etc/new"},
		"a text never read":        {write("/etc/own", "text"), "/etc/own"},
		"the same link":            {symlink("/etc/link", "a"), ""},
		"another target":           {symlink("/etc/link", "b"), "/etc/link"},
		"the same hard link":       {hardLink("/srv/data/one", "/srv/backup/one"), ""},
		"a file with one name":     {write("/etc/group", "text"), "/etc/group"},
		"a later name":             {hardLink("/srv/z", "/etc/group"), "/etc/group /srv/z"},
		"a directory in its place": {func(s effect.State) error { return s.Mkdir("/etc/new", effect.Attributes{Mode: 0o640}) }, "/etc/new"},
		"another hard link":        {hardLink("/etc/a", "/etc/group"), "/etc/a /etc/group"},
		"the same mode":            {chmod("/etc/group", 0o644), ""},
		"other times":              {set("/etc/group", effect.Attributes{Mode: 0o644, Touched: true}), "/etc/group"},
		"nothing to remove":        {remove("/etc/missing"), ""},
		"a file to remove":         {remove("/etc/group"), "/etc/group"},
	} {
		h := newHost(t)
		h.files["/etc/own"] = diskFile{mode: 0o100640, owner: "1000 100 alice:users"}
		h.plan("first", write("/etc/new", "text"), symlink("/etc/link", "a"))
		h.plan("second", c.edit)
		equal(t, name, showPaths(h.task("second").Changed(), nil), c.changed)
	}
}

func TestChangeFailsUnlessItsResultIsKnown(t *testing.T) {
	for i, c := range []struct {
		edit edit
		want string
	}{
		{write("/etc/missing/a", ""), "/etc/missing: file does not exist"},
		{mkdir("/etc/passwd/a"), "/etc/passwd: file does not exist"},
		{hardLink("/etc/missing/a", "/etc/group"), "/etc/missing: file does not exist"},
		{chmod("/etc/missing", 0o600), "/etc/missing: file does not exist"},
		{write("/secret/a", ""), "unpredictable"},
		{func(s effect.State) error { return s.Mkdir("/etc/a", effect.Attributes{Owner: "nobody"}) }, "unpredictable"},
		{write("/etc/app/notes", ""), "unknown after script"},
		{hardLink("/etc/a", "/etc/app/notes"), "unknown after script"},
		{chmod("/etc/app/notes", 0o600), "unknown after script"},
		{remove("/etc/app/notes"), "unknown after script"},
	} {
		h := newHost(t)
		h.declare("script", effect.Path.Of("/etc/app/notes"))
		equal(t, "case "+strconv.Itoa(i), showError(c.edit(h.task("change"))), c.want)
		equal(t, "changed files", h.task("change").Changed(), nil)
	}
}

func TestOwnersAreNamesOrNumbers(t *testing.T) {
	for asked, want := range map[string]string{
		":":           "0 root, 0 root",
		"bob:staff":   "1001 bob, 50 staff",
		"1001:50":     "1001 bob, 50 staff",
		"7:8":         "7 7, 8 8",
		"app:":        "2000000001 app, 0 root",
		"2000000001:": "2000000001 app, 0 root",
		":app":        "unpredictable",
		"staff:staff": "unpredictable",
	} {
		h := newHost(t)
		h.plan("accounts", store(effect.User, "app", effect.Created), store(effect.User, "bob", "altered"))
		owner, group, _ := strings.Cut(asked, ":")
		got := showError(h.Set("/srv", effect.Attributes{Owner: owner, Group: group}))
		if f, _ := h.Lstat("/srv"); got == "" {
			got = strconv.Itoa(f.UID) + " " + f.User + ", " + strconv.Itoa(f.GID) + " " + f.Group
		}
		equal(t, asked, got, want)
	}
}

func TestBelowListsATreeAsItWillBe(t *testing.T) {
	h := newHost(t)
	equal(t, "at first", showPaths(h.Below("/etc/current")), "/etc/app/app.conf /etc/app/notes /etc/app/sub /etc/app/sub/deep")
	h.plan("committed", write("/etc/app/new", ""), write("/srv/deep", ""))
	h.Commit()
	h.plan("change", remove("/etc/app/notes"), symlink("/etc/app/sub", "/srv"), mkdir("/etc/app/d"), write("/etc/app/d/f", ""))
	equal(t, "changed", showPaths(h.Below("/etc/app")), "/etc/app/app.conf /etc/app/d /etc/app/d/f /etc/app/new /etc/app/sub")
	equal(t, "new", showPaths(h.Below("/etc/app/d")), "/etc/app/d/f")
	equal(t, "unreadable", showPaths(h.Below("/secret")), "unpredictable")
	h.declare("script", effect.Tree.Of("/etc/app/d"))
	equal(t, "unknown", showPaths(h.Below("/etc/app/d")), "unknown after script")
	equal(t, "partly unknown", showPaths(h.Below("/etc/app")), "unknown after script")
}

func TestDirectoryIsPrivateIfOnlyItsOwnerMayEnter(t *testing.T) {
	h := newHost(t)
	for mode, want := range map[uint32]bool{0o700: true, 0o744: true, 0o710: false, 0o701: false} {
		h.plan("chmod", chmod("/etc/app", mode))
		equal(t, strconv.FormatUint(uint64(mode), 8), h.InPrivateDirectory("/etc/current/notes"), want)
	}
	equal(t, "missing", h.InPrivateDirectory("/etc/missing/a"), false)
	h.declare("script", effect.Path.Of("/secret"))
	equal(t, "unknown", h.InPrivateDirectory("/secret/a"), false)
}
