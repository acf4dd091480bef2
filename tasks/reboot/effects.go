package reboot

import (
	"slices"

	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer].
func (h Host) Effects(string) tasks.Effects {
	e := tasks.Effects{Reads: tasks.Anything.All(), Alters: slices.Concat(tasks.Unit.All(), tasks.Tree.Of("/run"))}
	if h.When == "" {
		e.Reads = slices.Concat(tasks.Path.Of("/var/run/reboot-required"), tasks.Package.All())
	}
	return e
}
