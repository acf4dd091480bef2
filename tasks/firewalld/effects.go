package firewalld

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// What firewalld holds. The name of a setting leaves out its zone, which may be the default.
const (
	zones    tasks.Kind = "firewalld zone"
	settings tasks.Kind = "firewalld setting"
)

// daemon decides whether there is a running configuration.
const daemon = "firewalld.service"

// Effects implements [tasks.Declarer].
func (s Setting) Effects(string) tasks.Effects {
	var e tasks.Effects
	for _, value := range s.values() {
		e = part.Managing(e, settings.Of(string(s.Kind)+" "+value))
	}
	if len(s.values()) == 0 {
		e = effect.Manages(settings.Of(string(s.Kind)))
	}
	e.Reads = slices.Concat(e.Reads, zones.Of(s.Zone), tasks.Unit.Of(daemon))
	e.Alters = append(e.Alters, tasks.Tree.Of("/etc/firewalld/zones")...)
	return e
}

// Effects implements [tasks.Declarer].
func (z Zone) Effects(string) tasks.Effects {
	e := effect.Manages(zones.Of(z.Name))
	e.Reads = append(e.Reads, tasks.Unit.Of(daemon)...)
	e.Alters = append(e.Alters, tasks.Path.Of("/etc/firewalld/zones/"+z.Name+".xml")...)
	return e
}
