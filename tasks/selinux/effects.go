package selinux

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// The parts of the policy.
const (
	booleans tasks.Kind = "selinux boolean"
	labels   tasks.Kind = "selinux label"
	modules  tasks.Kind = "selinux module"
	ports    tasks.Kind = "selinux port"
)

// Effects implements [tasks.Declarer].
func (b Boolean) Effects(string) tasks.Effects { return effect.Manages(booleans.Of(b.Name)) }

// Effects implements [tasks.Declarer].
func (m Module) Effects(string) tasks.Effects { return effect.Manages(modules.Of(m.Name)) }

// Effects implements [tasks.Declarer].
func (p Port) Effects(string) tasks.Effects {
	return effect.Manages(ports.Of(p.protocol() + " " + p.number()))
}

// Effects implements [tasks.Declarer].
func (l Label) Effects(got string) tasks.Effects {
	e := effect.Manages(labels.Of(l.Path))
	if got != "disabled\n" {
		e.Reads = append(e.Reads, tasks.Path.Of(l.Path)...)
	}
	return e
}

// Effects implements [tasks.Declarer].
func (o Optional) Effects(got string) tasks.Effects {
	if o.Task == nil || got == "disabled\n" {
		return tasks.Effects{}
	}
	return part.Effects(o.Task, got)
}
