package guard

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// guards is the kind of the guards on a host.
const guards tasks.Kind = "guard"

// effects links the tasks of one guard. What its scripts do stays undeclared, because they often
// concern other hosts, such as the rest of a cluster.
func effects(guard string, task tasks.Task) tasks.Effects {
	return effect.Manages(guards.Of(guard), effect.Undeclared.Of(task.String()))
}

// Effects implements [tasks.Declarer].
func (g Guarded) Effects(string) tasks.Effects { return effects(g.Guard.Name, g) }

// Effects implements [tasks.Declarer].
func (u Undone) Effects(string) tasks.Effects { return effects(u.Name, u) }
