package nftables

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer].
func (t Table) Effects(got string) tasks.Effects {
	if t.Persistent {
		return t.persistence().Effects(got)
	}
	return effect.Manages(tasks.Kind("nftables table").Of(t.table()))
}
