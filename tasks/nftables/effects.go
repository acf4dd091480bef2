package nftables

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer].
func (t Table) Effects(string) tasks.Effects {
	return effect.Manages(tasks.Kind("nftables table").Of(t.table()))
}
