package timezone

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer].
func (z Zone) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Path.Of(z.link().Path, z.text().Path))
	e.Reads = append(e.Reads, tasks.Path.Of(z.link().Target)...)
	if z.UseSystemd {
		e.Reads = append(e.Reads, tasks.Unit.Of("dbus")...)
	}
	return e
}
