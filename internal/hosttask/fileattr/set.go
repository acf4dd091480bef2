package fileattr

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Set is a task that gives an existing path the attributes. It follows a link.
type Set struct {
	Path hostfile.Path
	Attributes
}

func (s Set) String() string { return "attributes of " + s.Path.String() }

func (s Set) look() hostfile.Look {
	l := s.Look(s.Path)
	l.Follow = true
	return l
}

// Probe prints the status of the path.
func (s Set) Probe() sh.Script { return s.look().Probe() }

// Question implements [tasks.Questioner].
func (s Set) Question() tasks.Question { return s.look().Question(s.Probe(), "") }

// Plan compares the attributes.
func (s Set) Plan(got string) (tasks.Change, error) {
	f, _, err := hostfile.Parse(got)
	if err != nil {
		return tasks.Change{}, err
	}
	if !f.Final.Exists() {
		return tasks.Change{}, fmt.Errorf("%s does not exist", f.Path)
	}
	c, settles := s.Attributes.Plan(f)
	if !settles {
		c = hostfile.Unverified(c, s.Probe())
	}
	return c, s.Unknown(f)
}

// Sample simulates a file that an earlier task creates.
func (s Set) Sample() (before, after string) {
	return hostfile.Sample(s.Path, 0, "", ""), s.Attributes.Sample(s.Path, hostfile.Regular)
}
