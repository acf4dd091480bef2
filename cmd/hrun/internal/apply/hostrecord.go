package apply

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/recipeid"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/inventory"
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
func nameOwner(ctx context.Context, in *invocation.Invocation, names []string, f *flags.Inventory, inv *inventory.Inventory) {
	o := &in.HostRecord
	c := in.Config.Catalog
	namer := recipeid.Namer{Catalog: c, Inventories: f.Files, Root: o.Root, Program: recipeid.Running(c)}
	namer.Warn = func(warning string) {
		if slices.ContainsFunc(roster.Hosts(inv), func(h inventory.Host) bool { return hostrecord.SettingOf(h).On }) {
			in.Warn(warning)
		}
	}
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
	originOf := namer.Origins(ctx)
	o.Origin = func(h inventory.Host) string { return originOf(fileThatNamesProject(inv, h)) }
	o.FormerSources = namer.Former(o.Run.Sources, func(i int) bool { return isRecipe(i) && catalog.IsPath(names[i]) })
}

// fileThatNamesProject returns the file that gives a host a name in [hostrecord.Variable], or "". It ignores -e,
// whose file may be temporary.
func fileThatNamesProject(inv *inventory.Inventory, h inventory.Host) string {
	if hostrecord.SettingOf(h).Project == "" {
		return ""
	}
	for _, d := range roster.Unwrap(inv.Roster(inventory.Host{})).Definitions(&h, hostrecord.Variable) {
		if !d.Node.Place.Extra {
			return d.Node.Place.File
		}
	}
	return ""
}
