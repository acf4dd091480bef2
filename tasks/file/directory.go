package file

import (
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/link"
	"github.com/hrun-dev/hrun/internal/stage"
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
	Mode  fs.FileMode // 0 means 0755
	Owner string      // user:group, by name or ID; empty keeps the current owner

	// Parents creates missing parent directories, as mkdir -p does: with mode 0755, and
	// owned by the user that hrun runs as. Existing parents are never changed.
	Parents bool
}

var (
	_ tasks.Task    = Directory{}
	_ tasks.Sampler = Directory{}
)

// Validate checks the path, mode and owner.
func (d Directory) Validate() error { return d.body().check() }

func (d Directory) body() body {
	if d.Mode == 0 {
		d.Mode = 0o755
	}
	return body{path: d.Path, source: Source{}, mode: d.Mode, owner: d.Owner}
}

func (d Directory) String() string { return "directory " + d.Path }

// Probe prints type, mode and owner.
func (d Directory) Probe() sh.Script {
	if !d.Parents {
		return lookThrough(d.Path, d.Owner, "")
	}
	// The nearest ancestor stands in for the parent, so the output stays the same when
	// an earlier task creates some of the parents.
	const nearest = `until [ -e "$d" ] || [ -L "$d" ]; do d=${d%/*} d=${d:-/}; done
[ -d "$d" ] || { printf 'blocked by %s\n' "$d"; exit; }
`
	return lookFrom(nearest+link.CheckFound(`"$d"`)+follow(), d.Path, d.Owner, "", "")
}

// Question implements [tasks.Questioner].
func (d Directory) Question() tasks.Question {
	plain := sh.Script("[ $kind != link ]")
	if d.Parents {
		plain += " && [ $kind != missing ]"
	}
	return question(d.Probe(), "state", d.Path, d.Owner, plain)
}

// Plan compares owner and mode.
func (d Directory) Plan(got string) (c tasks.Change, err error) {
	if err := d.Validate(); err != nil {
		return c, err
	}
	if parent, ok := strings.CutPrefix(got, "blocked by "); ok {
		return c, &KindError{Path: strings.TrimSuffix(parent, "\n"), Is: "not a directory"}
	}
	was, err := parse(d.Path, got)
	if err != nil {
		return planWithoutParent(err, d.make)
	}
	d.Path = was.at
	if c, err = d.make(was); err != nil {
		return c, err
	}
	return c, was.nobody
}

// make plans the change from the current state.
func (d Directory) make(was state) (c tasks.Change, err error) {
	b := d.body()
	c.Warning = mode.Warning(d.Path, d.Mode)
	// Five digits: with fewer, chmod(1) leaves the set-id bits of a directory.
	chmod := sh.Cmd("chmod", fmt.Sprintf("%05s", octal(b.mode)), opened)
	var chown sh.Script
	if d.Owner != "" {
		chown = sh.Cmd("chown", d.Owner, opened)
	}
	switch was.kind {
	case "absent":
		// Keep the directory private until its owner and mode are set.
		mkdir := link.In(path.Dir(d.Path), sh.Cmd("mkdir", "-m", "700", "./"+path.Base(d.Path)))
		first := sh.Lines(d.makeParents(), mkdir, inPlace(d.Path, stage.LabelDirectory(opened), chown, chmod))
		summary := b.created("")
		summary.Complete = true
		c.Add(tasks.Step{Field: "directory", Was: "absent", Want: "present, mode " + withOwner(octal(b.mode), d.Owner), Do: first, Summary: summary})
		return c, nil
	case "directory":
		if d.Owner != "" && !was.owned(d.Owner) {
			c.Differ("owner", was.owner, d.Owner, inPlace(d.Path, chown))
		}
		c.Differ("mode", was.mode, octal(b.mode), inPlace(d.Path, chmod))
		return c, nil
	}
	return c, &KindError{Path: d.Path, Is: was.article() + ", not a directory"}
}

// makeParents differs from mkdir -p in that it follows only trusted links.
func (d Directory) makeParents() (s sh.Script) {
	for p := path.Dir(d.Path); d.Parents && p != "/"; p = path.Dir(p) {
		name := sh.Word("./" + path.Base(p))
		create := sh.Lines("mkdir -p "+name, stage.LabelDirectory(name))
		s = sh.Lines(link.In(path.Dir(p), "umask 022", sh.Group("[ -d "+name+" ] || "+sh.Group(create))), s)
	}
	return s
}

// Sample simulates a directory that does not exist yet.
func (d Directory) Sample() (before, after string) {
	b := d.body()
	return "absent\n", present("directory", b.mode, b.owner)
}
