package command

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Effects implements [tasks.Declarer]. The script may alter anything, and certainly the paths
// that it names.
func (c Command) Effects(string) tasks.Effects {
	e := tasks.Effects{Reads: tasks.Path.Of(c.path()), Alters: append(c.footprint(c.Script).Alters, tasks.Tree.Of(c.path())...)}
	if c.Unless != "" {
		guard := c.footprint(c.Unless)
		e.Reads = guard.Reads
		e = effect.With(e, effect.TraitsOf(guard))
	}
	return e
}

func (c Command) footprint(script sh.Script) tasks.Effects {
	return footprint.In(cmp.Or(c.Directory, "/"), string(script))
}

// Effects implements [tasks.Declarer], as for a [Command].
func (r Run) Effects(got string) tasks.Effects { return r.command().Effects(got) }

// Effects implements [tasks.Declarer]. The script may read anything, on any host.
func (Read) Effects(string) tasks.Effects {
	return effect.With(tasks.Effects{Reads: tasks.Anything.All()}, effect.Script)
}
