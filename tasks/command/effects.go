package command

import (
	"slices"

	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer]. The script may alter anything.
func (c Command) Effects(string) tasks.Effects {
	return tasks.Effects{Reads: tasks.Path.Of(c.path()), Alters: slices.Concat(tasks.Anything.All(), tasks.Tree.Of(c.path()))}
}

// Effects implements [tasks.Declarer]. The script may alter anything.
func (r Run) Effects(got string) tasks.Effects { return r.command().Effects(got) }

// Effects implements [tasks.Declarer]. The script may read anything.
func (Read) Effects(string) tasks.Effects { return tasks.Effects{Reads: tasks.Anything.All()} }
