package files

import (
	"cmp"
	"path"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// directory is the task that creates a directory. The parents that it creates get the same
// attributes.
type directory struct {
	Path       hostfile.Path
	Attributes fileattr.Attributes
	Times      times
	Follow     bool
	Recurse    bool

	NewMode fileattr.Mode // for the directory itself if it is new, unless the attributes have a mode
	Replace bool          // remove a file or a link that is in the way
	OnlyNew bool          `definition:"-"` // leave an existing directory alone
}

func (d directory) String() string { return "directory " + d.Path.String() }

func (d directory) look() hostfile.Look {
	l := d.Times.look(d.Attributes.Look(d.Path))
	l.Follow, l.Parents = d.Follow, true
	return l
}

func (d directory) recurses() bool {
	return d.Recurse && (d.Attributes != fileattr.Attributes{} || d.Times != times{})
}

func (d directory) below() fileattr.Below {
	return fileattr.Below{Attributes: d.Attributes, Modified: d.Times.Modified, Accessed: d.Times.Accessed, Follow: d.Follow}
}

func (d directory) Probe() sh.Script {
	return d.look().Probe() + module.If(d.recurses(), d.below().List(d.look()))
}

// PrintsOnlyText reports whether the probe never prints a NUL byte, so that a shell can compare its output.
func (d directory) PrintsOnlyText() bool { return !d.recurses() }

func (d directory) Question() tasks.Question {
	if d.recurses() {
		return tasks.Question{}
	}
	return d.look().Question(d.Probe(), "")
}

func (d directory) Plan(got string) (c tasks.Change, err error) {
	f, rest, err := hostfile.Parse(got)
	if err != nil {
		return c, err
	}
	s, a := f.Final, d.Attributes
	settles := !d.Times.current() && a.Mode.Under(f.Umask).Settles(0o777&^f.Umask, true)
	switch {
	case d.recurses() && rest == fileattr.NoFind:
		return c, module.Unsupportedf("the host has no find(1), which recurse needs: install findutils")
	case s.Kind == hostfile.Directory && d.OnlyNew:
		return c, nil
	case s.Kind == hostfile.Directory:
		c, settles = adjust(f, a, d.Times)
		if d.recurses() {
			steps, settled, err := d.below().Plan(f, rest)
			if err != nil {
				return c, err
			}
			c.Steps, settles = append(c.Steps, steps...), settles && settled
		}
	case s.Exists() && !d.Replace:
		return c, failf("%s already exists as a %s", f.Path, s.State()).about(f)
	default:
		a.Mode = cmp.Or(a.Mode, d.NewMode)
		c.Differ("directory", describe(s.Kind, f.Target), present(a), sh.Lines(
			module.If(s.Exists(), sh.Cmd("rm", "-f", s.At)),
			d.create(s.At, a), d.Times.set(hostfile.Status{At: s.At}),
		))
		if s.Blocked {
			return c, failf("cannot create %s: something above it is not a directory", f.Path).with("path", f.Path)
		}
	}
	return conclude(d, c, settles), a.Unknown(f)
}

// create returns the script that makes the directory, with its own attributes, and its missing parents.
func (d directory) create(at string, own fileattr.Attributes) sh.Script {
	if own == d.Attributes && own.CanMakeTogether() {
		return own.MakeTogether(at)
	}
	return sh.Lines(makeDirectories(path.Dir(at), d.Attributes), sh.Cmd("mkdir", "-p", at), own.Give(at, hostfile.Directory))
}

func (d directory) Sample() (before, after string) {
	return hostfile.Sample(d.Path, 0, "", ""), d.Attributes.Sample(d.Path, hostfile.Directory) + d.Times.sample()
}
