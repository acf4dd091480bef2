package apply

import (
	"cmp"
	"context"
	"maps"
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
	origin := namer.Origin(ctx, filesThatNameProject(inv))
	if origin != "" {
		o.Sources = append(o.Sources, origin)
	}
	o.FormerSources = namer.Former(o.Run.Sources, func(i int) bool { return isRecipe(i) && catalog.IsPath(names[i]) })
}

// filesThatNameProject returns those in which hosts get a name for [hostrecord.Variable]. A file of -e does
// not count, since it is for one run and may be temporary.
func filesThatNameProject(inv *inventory.Inventory) []string {
	r := roster.Unwrap(inv.Roster(inventory.Host{}))
	files := map[string]bool{}
	hosts := roster.Hosts(inv)
	for i := range hosts {
		place := r.Written(&hosts[i], hostrecord.Variable).Place
		if !place.Extra && !files[place.File] && hostrecord.SettingOf(hosts[i]).Project != "" {
			files[place.File] = true
		}
	}
	isMissing := func(file string) bool { return paths.FirstExisting([]string{file}) == "" } // as for a program's inventory
	return slices.DeleteFunc(slices.Sorted(maps.Keys(files)), isMissing)
}
