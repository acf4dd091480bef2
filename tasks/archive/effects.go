package archive

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
)

// Effects implements [tasks.Declarer].
func (x Extracted) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Tree.Of(x.Into))
	e.Reads = slices.Concat(e.Reads, tasks.Path.Of(x.Source), owner.Accounts(x.Owner))
	return e
}
