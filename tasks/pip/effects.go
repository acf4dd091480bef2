package pip

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer]. A package brings others along, so all tasks for one
// interpreter depend on each other.
func (p Packages) Effects(string) tasks.Effects {
	return effect.Manages(tasks.Kind("python packages").Of(p.python()), tasks.Tree.Of(p.Virtualenv))
}
