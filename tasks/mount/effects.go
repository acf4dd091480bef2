package mount

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// Effects implements [tasks.Declarer].
func (m Mount) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Kind("mount").Of(m.Path))
	if m.State != Ephemeral && m.State != Unmounted {
		e = part.Managing(e, tasks.Path.Of(m.text().Path))
	}
	if m.State != Present {
		e.Reads = append(e.Reads, tasks.Path.Of(m.Path, m.Source)...)
		e.Alters = append(e.Alters, tasks.Tree.Of(m.Path)...)
	}
	return e
}
