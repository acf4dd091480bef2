package apply

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/recipeid"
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

// nameOwner follows [nameProject], and says to whom the run's claims belong.
func nameOwner(ctx context.Context, o *hostrecord.Options, names []string, f *flags.Inventory, c catalog.Catalog) {
	namer := recipeid.Namer{Catalog: c, Inventories: f.Files, Root: o.Root, Program: recipeid.Running(c)}
	isRecipe := func(i int) bool { return !slices.Contains(f.Playbooks, names[i]) }
	o.Sources = slices.Clone(o.Run.Sources)
	var places []string
	for i, name := range names {
		if isRecipe(i) {
			o.Sources[i] = namer.Name(ctx, name)
			places = append(places, namer.Place(name))
		}
	}
	slices.Sort(places)
	o.Place = strings.TrimSpace(strings.Join(places, "\n"))
	if len(f.Playbooks) > 0 {
		o.Origin = namer.Project(ctx)
	}
	o.FormerSources = namer.Former(o.Run.Sources, func(i int) bool { return isRecipe(i) && catalog.IsPath(names[i]) })
}
