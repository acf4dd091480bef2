package fileattr

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Tree is a [Set] that also gives the attributes to everything below a directory, and to what the links there lead to.
type Tree struct{ Top Set }

func (t Tree) String() string { return t.Top.String() }

func (t Tree) below() Below { return Below{Attributes: t.Top.Attributes, Follow: true} }

// Probe prints the status of the path, and each combination of attributes below it.
func (t Tree) Probe() sh.Script { return t.Top.Probe() + t.below().List(t.Top.look()) }

// Plan compares the attributes.
func (t Tree) Plan(got string) (tasks.Change, error) {
	f, rest, err := hostfile.Parse(got)
	switch {
	case err != nil:
		return tasks.Change{}, err
	case f.Final.Kind != hostfile.Directory:
		return tasks.Change{}, fmt.Errorf("%s is not a directory", f.Path)
	case rest == NoFind:
		return tasks.Change{}, errors.New("the host has no find(1): install findutils")
	}
	c, settles := t.Top.Attributes.Plan(f)
	steps, settled, err := t.below().Plan(f, rest)
	c.Steps = append(c.Steps, steps...)
	if !settles || !settled {
		c = hostfile.Unverified(c, t.Probe())
	}
	return c, cmp.Or(err, t.Top.Unknown(f))
}

// Effects are not complete, since a link may lead anywhere.
func (t Tree) Effects(got string) effect.Effects {
	e := effect.Manages(t.Top.look().Resources(effect.Tree, got))
	e.Reads = slices.Concat(e.Reads, effect.User.Of(t.Top.Owner), effect.Group.Of(t.Top.Group))
	e.Alters = append(e.Alters, effect.Undeclared.Of(t.String())...)
	return e
}

// Sample simulates an empty directory.
func (t Tree) Sample() (before, after string) {
	return Attributes{}.Sample(t.Top.Path, hostfile.Directory), t.Top.Attributes.Sample(t.Top.Path, hostfile.Directory)
}
