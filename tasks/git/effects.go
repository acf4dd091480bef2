package git

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
)

// Effects implements [tasks.Declarer].
func (c Checkout) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Tree.Of(c.Path))
	e.Reads = append(e.Reads, owner.Accounts(c.User)...)
	if local := strings.TrimPrefix(c.URL, "file://"); path.IsAbs(local) {
		e.Reads = append(e.Reads, tasks.Tree.Of(local)...)
	} else if !c.pinned() {
		e = effect.With(e, effect.Remote)
	}
	return e
}
