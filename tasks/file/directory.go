package file

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Directory ensures that a directory exists with this mode and owner. A
// symbolic link to a directory is accepted if all links on the way are trusted;
// see the package documentation. Anything else at Path is never replaced, and
// Plan returns a [KindError].
type Directory struct {
	Path  string      // absolute
	Mode  fs.FileMode // 0 means 0755; see also [KeepMode]
	Owner string      // user:group, by name or ID; empty keeps the current owner

	// Parents creates missing parent directories, as mkdir -p does: with mode 0755, and
	// owned by the user that hrun runs as. Existing parents are never changed.
	Parents bool

	// ParentsAlike is like Parents, but those that it creates get Mode and Owner too.
	ParentsAlike bool
}

var (
	_ tasks.Task    = Directory{}
	_ tasks.Sampler = Directory{}
)

// Validate checks the path, mode and owner.
func (d Directory) Validate() error { return d.body().check() }

func (d Directory) body() body {
	return body{path: d.Path, source: Source{}, mode: d.Mode, owner: d.Owner}.orMode(0o755)
}

func (d Directory) String() string { return "directory " + d.Path }

// Probe prints type, mode and owner.
func (d Directory) Probe() sh.Script {
	if !d.makesParents() {
		return d.body().umask() + lookThrough(d.Path, d.Owner, "")
	}
	return d.body().umask() + lookFrom(nearest()+follow(), d.Path, d.Owner, "", "", "")
}

func (d Directory) makesParents() bool { return d.Parents || d.ParentsAlike }

// nearest starts a look in which the nearest ancestor stands in for the parent, so the output stays
// the same when an earlier task creates some of the parents.
func nearest() sh.Script {
	return `until [ -e "$d" ] || [ -L "$d" ]; do d=${d%/*} d=${d:-/}; done
[ -d "$d" ] || { printf 'blocked by %s\n' "$d"; exit; }
` + safelink.CheckFound(`"$d"`)
}

// blocked returns an error if [nearest] has found no directory.
func blocked(got string) error {
	if parent, ok := strings.CutPrefix(got, "blocked by "); ok {
		return &KindError{Path: strings.TrimSuffix(parent, "\n"), Is: "not a directory"}
	}
	return nil
}

// Question implements [tasks.Questioner].
func (d Directory) Question() tasks.Question {
	plain := sh.Script("[ $kind != link ]")
	if d.makesParents() {
		plain += " && [ $kind != missing ]"
	}
	return d.body().asking(question(d.Probe(), "state", d.Path, d.Owner, plain))
}

// Plan compares owner and mode.
func (d Directory) Plan(got string) (c tasks.Change, err error) {
	if err := d.Validate(); err != nil {
		return c, err
	}
	head, umask, got := cutUmask(got)
	if err := blocked(got); err != nil {
		return c, err
	}
	was, err := parse(d.Path, got)
	if err != nil {
		c, err = planWithoutParent(err, func(was state) (tasks.Change, error) { return d.make(was, umask) })
		return expecting(head, c), err
	}
	d.Path = was.at
	if c, err = d.make(was, umask); err != nil {
		return c, err
	}
	return c, was.nobody
}

// make plans the change from the current state.
func (d Directory) make(was state, umask fs.FileMode) (c tasks.Change, err error) {
	b := d.body().under(umask, 0o777).over(was)
	c.Warning = cmp.Or(unexpanded(d.Path), mode.Warning(d.Path, d.Mode))
	// Five digits: with fewer, chmod(1) leaves the set-id bits of a directory.
	chmod := sh.Cmd("chmod", fmt.Sprintf("%05s", octal(b.mode)), opened)
	var chown sh.Script
	if b.owner != "" {
		chown = sh.Cmd("chown", b.owner, opened)
	}
	switch was.kind {
	case "absent":
		create := func(p string) (mkdir, finish sh.Script) {
			name := "./" + path.Base(p)
			if b.keepsMode { // the kernel knows what it inherits from its parent
				mkdir = safelink.In(path.Dir(p), sh.Cmd("umask", fmt.Sprintf("%03o", uint32(umask))), sh.Cmd("mkdir", name))
				return mkdir, inPlace(p, atomicwrite.LabelDirectory(opened), chown)
			}
			// Keep the directory private until its owner and mode are set.
			return safelink.In(path.Dir(p), sh.Cmd("mkdir", "-m", "700", name)), inPlace(p, atomicwrite.LabelDirectory(opened), chown, chmod)
		}
		first := sh.Lines(create(d.Path))
		for p := path.Dir(d.Path); d.ParentsAlike && p != "/"; p = path.Dir(p) {
			mkdir, finish := create(p)
			first = sh.Lines(sh.Group(sh.Cmd("test", "-d", p)+" || "+wholeParent(p, mkdir, finish)), first)
		}
		if d.Parents && !d.ParentsAlike {
			first = sh.Lines(makeParents(d.Path, usualUmask), first)
		}
		summary := b.created("")
		summary.Complete = true
		c.Add(tasks.Step{Field: "directory", Was: "absent", Want: "present, mode " + withOwner(octal(b.mode), b.owner), Do: first, Summary: summary})
		return c, nil
	case "directory":
		if !was.owned(b.owner) {
			c.Differ("owner", was.owner, b.owner, inPlace(d.Path, chown))
		}
		c.Warning = cmp.Or(c.Warning, b.opens(was))
		c.Differ("mode", was.mode, octal(b.mode), inPlace(d.Path, chmod))
		return c, nil
	}
	return c, &KindError{Path: d.Path, Is: was.article() + ", not a directory"}
}

// wholeParent creates a parent with its owner and mode, or not at all, since no later run would correct them.
func wholeParent(p string, mkdir, finish sh.Script) sh.Script {
	remove := safelink.In(path.Dir(p), sh.Cmd("rmdir", "./"+path.Base(p)))
	return sh.Subshell("trap '' HUP TERM\n" + mkdir + " || exit\n" + finish + " || { rc=$?; " + remove + "; exit $rc; }")
}

// makeParents differs from mkdir -p in that it follows only trusted links.
func makeParents(of string, umask fs.FileMode) (s sh.Script) {
	for p := path.Dir(of); p != "/"; p = path.Dir(p) {
		name := sh.Word("./" + path.Base(p))
		create := sh.Lines("mkdir -p "+name, atomicwrite.LabelDirectory(name))
		s = sh.Lines(safelink.In(path.Dir(p), sh.Cmd("umask", fmt.Sprintf("%03o", uint32(umask))), sh.Group("[ -d "+name+" ] || "+sh.Group(create))), s)
	}
	return s
}

// Sample simulates a directory that does not exist yet.
func (d Directory) Sample() (before, after string) {
	b := d.body().under(usualUmask, 0o777)
	return "absent\n", present("directory", b.mode, b.owner)
}
