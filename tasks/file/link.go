package file

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Link ensures that a symbolic link exists. It atomically replaces another link
// at Path, and a regular file if Force is set. For anything else, Plan returns
// a [KindError]. The target does not have to exist.
type Link struct {
	Path   string // absolute
	Target string // stored verbatim: absolute, or relative to the directory of Path
	Force  bool   // replace a regular file
}

var (
	_ tasks.Task    = Link{}
	_ tasks.Sampler = Link{}
)

// Validate checks the path, and that Target is a single non-empty line.
func (l Link) Validate() error {
	var err error
	if l.Target == "" || strings.ContainsAny(l.Target, "\x00\n") {
		err = fmt.Errorf("target %q is empty or contains a newline or NUL", l.Target)
	}
	return errors.Join(CheckPath(l.Path), err)
}

func (l Link) String() string { return "link " + l.Path }

// Probe prints the type and the target.
func (l Link) Probe() sh.Script { return look(l.Path, "", "", "") }

// Question implements [tasks.Questioner].
func (l Link) Question() tasks.Question { return question(l.Probe(), "state", l.Path, "", "") }

// Plan compares the target.
func (l Link) Plan(got string) (c tasks.Change, err error) {
	if err := l.Validate(); err != nil {
		return c, err
	}
	was, err := parse(l.Path, got)
	if err != nil {
		return planWithoutParent(err, l.point)
	}
	return l.point(was)
}

// point plans the change from the current state.
func (l Link) point(was state) (c tasks.Change, err error) {
	switch {
	case was.kind == "link":
		c.Add(tasks.Step{Op: tasks.Update, Field: "target", Was: was.detail, Want: l.Target, Do: l.place()})
	case was.kind == "absent":
		c.Differ("link", "absent", "link to "+l.Target, l.place())
	case was.kind == "file" && l.Force:
		c.Differ("link", "file", "link to "+l.Target, l.place())
	case was.kind == "file":
		return c, &KindError{Path: l.Path, Is: "a file; set Force to replace it"}
	default:
		return c, &KindError{Path: l.Path, Is: was.article() + ", which cannot be replaced with a link"}
	}
	return c, nil
}

// Sample simulates a link that does not exist yet.
func (l Link) Sample() (before, after string) { return "absent\n", "link " + l.Target + "\n" }

// place makes the link under another name and renames it: ln -f would leave a
// moment with no link at all.
func (l Link) place() sh.Script {
	return atomicwrite.Beside(l.Path, "", sh.Cmd("ln", "-s", "--", l.Target)+` "./$n"`, atomicwrite.Label("link"), atomicwrite.Rename)
}
