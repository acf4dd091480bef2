package forecast

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

func TestWhatATaskOnlyDeclaresBecomesUnknown(t *testing.T) {
	const unknown, notes, directory = "unknown after script", "file 644 root:root none", "dir 755 root:root"
	for rule, c := range map[string]struct {
		alters []effect.Resource
		want   paths
	}{
		"a file":                             {effect.Path.Of("/etc/app/app.conf"), paths{"/etc/app/app.conf": unknown, "/etc/app/app.conf/a": unknown, "/etc/app/notes": notes, "/etc/app": directory}},
		"a directory, but not what is in it": {effect.Path.Of("/etc/app"), paths{"/etc/app": unknown, "/etc/app/notes": notes}},
		"a tree":                             {effect.Tree.Of("/etc/app"), paths{"/etc/app": unknown, "/etc/app/notes": unknown, "/etc/apple": "absent"}},
		"a tree that a command mentions":     {effect.Mentioned.Of("/etc/app"), paths{"/etc/app/sub/deep": unknown}},
		"the missing directories above":      {effect.Path.Of("/srv/a/b/c"), paths{"/srv/a": unknown, "/srv/a/other": unknown, "/srv": directory}},
		"the other names of a file":          {effect.Path.Of("/srv/data/one"), paths{"/srv/backup/one": unknown}},
		"the target of an absolute link":     {effect.Path.Of("/etc/dangling"), paths{"/etc/dangling": unknown, "/srv/new": unknown}},
		"the target of a relative link":      {effect.Tree.Of("/etc/current"), paths{"/etc/app/notes": unknown}},
		"a link to itself":                   {effect.Path.Of("/etc/loop"), paths{"/etc/loop": unknown}},
		"a file that cannot be seen":         {effect.Path.Of("/secret/a/b"), paths{"/secret/a/b": unknown, "/secret/a": "unpredictable", "/secret/a/b/c": "unpredictable"}},
		"the directory before a wildcard":    {effect.Path.Of(wild("/etc/app/x*.conf")), paths{"/etc/app/notes": unknown, "/etc": directory}},
		"a shared directory itself":          {effect.Path.Of("/etc"), paths{"/etc": unknown}},
		"not the tree of a shared directory": {effect.Tree.Of("/etc/"), paths{"/etc": directory, "/etc/app/notes": notes}},
		"only what matches in a shared one":  {effect.Path.Of(wild("/etc/*.conf")), paths{"/etc/a.conf": unknown, "/etc/app/notes": notes}},
		"nothing for an arbitrary command":   {effect.Anything.All(), paths{"/etc/app/notes": notes}},
	} {
		t.Run(rule, func(t *testing.T) {
			h := newHost(t)
			h.declare("script", c.alters)
			h.wantFiles(c.want)
			equal(t, "files with a known change", h.task("script").Changed(), nil)
		})
	}
}

func TestChangeThroughAnUnknownLinkReachesEachPossibleTarget(t *testing.T) {
	h := newHost(t)
	relink := effect.WithModel(alters(effect.Path.Of("/etc/current")), symlink("/etc/current", "/srv/data"))
	h.task("may relink").Record(Change{Effects: relink})
	h.wantFiles(paths{"/etc/current": "unknown after may relink", "/srv/data/new": "absent", "/etc/app/new": "absent"})
	h.declare("script", effect.Path.Of("/etc/current/new"))
	h.wantFiles(paths{
		"/etc/current": "unknown after may relink", "/srv/data/new": "unknown after script",
		"/etc/app/new": "unknown after script", "/srv/data/other": "absent",
	})
}

func TestModelOfATaskThatWasNotPredictedChangesNothing(t *testing.T) {
	for name, e := range map[string]edit{
		"write": write("/etc/new", ""), "mkdir": mkdir("/etc/new"), "symlink": symlink("/etc/new", "app"), "link": hardLink("/etc/new", "/etc/group"),
		"remove": remove("/etc/group"), "chmod": chmod("/etc/group", 0o600), "value": store(effect.User, "app", effect.Created),
	} {
		h := newHost(t)
		effects := effect.WithModel(effect.Effects{}, e)
		h.Record(Change{Effects: effects})
		equal(t, name+" leaves the forecast empty", h.Empty(), true)
		h.Record(Change{Effects: effects, Predicted: true})
		equal(t, "a predicted "+name+" leaves it empty", h.Empty(), false)
	}
}

func TestContentOfAnUnknownFileIsUnknown(t *testing.T) {
	h := newHost(t)
	h.declare("script", effect.Path.Of("/etc/app/notes"))
	_, err := h.Content(effect.File{Path: "/etc/app/notes"})
	equal(t, "error", err.Error(), "it depends on the earlier change of script")
}

func TestUnknownDirectoryCanStillBeEntered(t *testing.T) {
	h := newHost(t)
	h.plan("create", mkdir("/srv/new"), write("/srv/new/a", "text"))
	h.declare("script", effect.Path.Of("/srv/new"))
	h.wantFiles(paths{"/srv/new/a": "file 640 alice:users text", "/srv/new/b": "absent"})
	equal(t, "listing it", showPaths(h.Below("/srv/new")), "unknown after script")
}

func TestUnknownFileInANewDirectoryLeavesItsNeighborsKnown(t *testing.T) {
	h := newHost(t)
	h.plan("create", mkdir("/srv/new"))
	h.declare("script", effect.Path.Of("/srv/new/a"))
	h.wantFiles(paths{"/srv/new/a": "unknown after script", "/srv/new/b": "absent"})
}
