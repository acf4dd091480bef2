package files

import (
	"cmp"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/pycompat/pytime"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// times are a file's desired times. Each is empty, "now", or in the host's time zone and the
// form of [time.DateTime].
type times struct{ Modified, Accessed string }

const now = fileattr.Now

func timesOf(c *module.Call, touch bool) times {
	read := func(name string) string {
		text := c.String(name)
		switch {
		case text == "" && touch, text == now:
			return now
		case text == "", text == "preserve":
			return ""
		}
		format := cmp.Or(c.String(name+"_format"), "%Y%m%d%H%M.%S")
		t, err := pytime.Strptime(text, format)
		if err != nil {
			c.Invalid("cannot read the time %s in the format %s: %w", text, format, err)
		}
		return t.Format(time.DateTime)
	}
	return times{Modified: read("modification_time"), Accessed: read("access_time")}
}

func (t times) current() bool { return t.Modified == now || t.Accessed == now }

func (t times) look(l hostfile.Look) hostfile.Look {
	l.Modified, l.Accessed = t.Modified != "" && t.Modified != now, t.Accessed != "" && t.Accessed != now
	return l
}

// set returns the script that sets the times of a path, or "".
func (t times) set(s hostfile.Status) sh.Script {
	link, at := s.Kind == hostfile.Link, " "+sh.Word(s.At)
	if t.Modified == t.Accessed { // a user who may write a file can only set both to now
		return module.If(t.Modified != "", fileattr.Touch("-am", t.Modified, link)+at)
	}
	return sh.Lines(module.If(t.Modified != "", fileattr.Touch("-m", t.Modified, link)+at), module.If(t.Accessed != "", fileattr.Touch("-a", t.Accessed, link)+at))
}

// adjust returns the steps that give f.Final its attributes and times. settles is false if a
// second run would do something again.
func adjust(f hostfile.File, a fileattr.Attributes, t times) (c tasks.Change, settles bool) {
	c, settles = a.Plan(f)
	set := t.set(f.Final)
	for _, x := range [][3]string{{"mtime", f.Modified, t.Modified}, {"atime", f.Accessed, t.Accessed}} {
		if x[2] != "" && x[1] != x[2] {
			c.Add(tasks.Step{Op: tasks.Update, Field: x[0], Was: cmp.Or(x[1], "earlier"), Want: x[2], Do: set})
			set = ":"
		}
	}
	return c, settles && !t.current()
}

// sample returns what a look prints for these times.
func (t times) sample() string { return "modified " + t.Modified + "\naccessed " + t.Accessed + "\n" }

// conclude completes a plan.
func conclude(task tasks.Task, c tasks.Change, settles bool) tasks.Change {
	if settles {
		return c
	}
	return hostfile.Unverified(c, task.Probe())
}

// present describes a new file for a diff.
func present(a fileattr.Attributes) string { return strings.TrimSuffix("present, "+a.String(), ", ") }
