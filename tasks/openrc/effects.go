package openrc

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer].
func (s Service) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Unit.Of(s.Name))
	e.Reads = append(e.Reads, tasks.Path.Of("/etc/init.d/"+s.Name)...)
	e.Alters = append(e.Alters, tasks.Path.Of("/etc/runlevels/"+cmp.Or(s.Runlevel, "default")+"/"+s.Name)...)
	return e
}
