package apply

import (
	"cmp"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// nameProject tells the records of the hosts which recipes and playbooks a run has. The project is in the
// directory of the first playbook, or else in that of the inventory.
//
// Claims are kept apart by the sources, so one of those must never stand for two recipes. Program is as from
// [programOf].
func nameProject(o *hostrecord.Options, names []string, f *flags.Inventory, program string) {
	o.Root = paths.Real(cmp.Or(paths.FirstDir(f.Playbooks), paths.FirstDir(f.Files), "."))
	o.Run.Sources = slices.Clone(names)
	o.Sources = slices.Clone(names)
	hasFormerOwner := false
	for i, name := range names {
		relative, err := filepath.Rel(o.Root, paths.Real(name))
		switch {
		case err != nil:
		case slices.Contains(f.Playbooks, name):
			o.Sources[i] = relative
			o.Run.Sources[i] = relative
		case catalog.IsPath(name):
			o.Sources[i] = relative
			// Earlier releases took the path as it was typed. If that leads from the root to a package, those
			// claims stay with that package.
			hasFormerOwner = hasFormerOwner || !catalog.HasGoFiles(filepath.Join(o.Root, name))
		case program != "":
			o.Sources[i] = program + " " + name
			hasFormerOwner = true
		}
	}
	o.FormerSources = nil
	if hasFormerOwner {
		o.FormerSources = o.Run.Sources
	}
}

// programOf returns the import path of a user's program that has a catalog of its own, and otherwise "".
func programOf(c catalog.Catalog) string {
	info, known := debug.ReadBuildInfo()
	if !known || c.MayRecompile() || strings.HasPrefix(info.Path, gotool.Hrun+"/") {
		return ""
	}
	return info.Path
}
