package recipeid

import (
	"cmp"
	"context"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// belongsTo reports whether a path is in the repository at top, and not in one of its submodules.
func belongsTo(top, name string) bool {
	own, found := paths.Repository(name)
	return found && own == top
}

// originOf returns the address of a repository's origin, or else its own directory.
func (n Namer) originOf(ctx context.Context, top string) string {
	address, err := gitrepo.Remote(ctx, top, "origin")
	if err != nil {
		n.Warn(warning.HostRecord.Labelf("git cannot tell the origin of %s (%v), so this run counts as another project, and leftovers may be missed or kept", top, err))
	}
	return cmp.Or(address, top)
}
