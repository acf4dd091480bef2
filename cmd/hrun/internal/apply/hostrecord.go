package apply

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// nameProject tells the records of the hosts which recipes and playbooks a run has. The project is in the
// directory of the first playbook, or else in that of the inventory.
func nameProject(o *hostrecord.Options, names []string, f *flags.Inventory) {
	o.Root = paths.Real(cmp.Or(paths.FirstDir(f.Playbooks), paths.FirstDir(f.Files), "."))
	o.Run.Sources = slices.Clone(names)
	for i, name := range names {
		relative, err := filepath.Rel(o.Root, paths.Real(name))
		if err == nil && slices.Contains(f.Playbooks, name) {
			o.Run.Sources[i] = relative
		}
	}
}
