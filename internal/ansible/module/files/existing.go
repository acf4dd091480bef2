package files

import (
	"path"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// existing is the task that sets the attributes and times of a path.
type existing struct {
	Path       hostfile.Path
	State      string // "file" and "directory" require one, "touch" creates one, and "" accepts whatever exists
	Attributes fileattr.Attributes
	Times      times
	Follow     bool
}

func (e existing) String() string { return "attributes of " + e.Path.String() }

func (e existing) look() hostfile.Look {
	l := e.Times.look(e.Attributes.Look(e.Path))
	l.Follow = e.Follow
	return l
}

func (e existing) Probe() sh.Script         { return e.look().Probe() }
func (e existing) Question() tasks.Question { return e.look().Question(e.Probe(), "") }

func (e existing) Plan(got string) (c tasks.Change, err error) {
	f, _, err := hostfile.Parse(got)
	if err != nil {
		return c, err
	}
	s := f.Final
	switch {
	case !s.Exists() && e.State == "touch":
		finish := sh.Lines(e.Attributes.Give(s.At, hostfile.Regular), e.Times.set(s))
		c.Differ("file", "absent", present(e.Attributes), sh.Lines(
			sh.Cmd("touch", s.At), module.If(finish != "", sh.Group(sh.Group(finish)+" || ! "+sh.Cmd("rm", "-f", s.At))),
		))
		c = conclude(e, c, !e.Times.current() && e.Attributes.Mode.Under(f.Umask).Settles(0o666&^f.Umask, false))
		c.Steps[0].Summary = created("", e.Attributes, e.Attributes.Mode.OfNew(f.Umask, false))
		c.Steps[0].Summary.Complete = true
		if s.Orphan {
			return orphaned(c, got, failf("cannot touch the file: directory %s does not exist", path.Dir(f.Path)).with("path", f.Path))
		}
		return c, e.Attributes.Unknown(f)
	case !s.Exists() && e.State == "directory":
		return c, failf("directory %s does not exist; create it first", f.Path)
	case f.Dangling && e.State == "" && e.Follow:
		return tasks.Change{Warning: warning.PlaybookTask.Label(danglingWarning)}, nil
	case !s.Exists(), e.State == "file" && (s.Kind == hostfile.Directory || s.Kind == hostfile.Link):
		return c, failf("the state of %s is %s, but state=file needs an existing file", f.Path, s.Kind).about(f).with("state", string(s.Kind))
	}
	c, settles := adjust(f, e.Attributes, e.Times)
	return conclude(e, c, settles), e.Attributes.Unknown(f)
}

func (e existing) Sample() (before, after string) {
	return hostfile.Sample(e.Path, 0, "", ""), e.Attributes.Sample(e.Path, hostfile.Regular) + e.Times.sample()
}
