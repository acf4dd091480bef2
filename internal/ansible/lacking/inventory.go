package lacking

import (
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Inventory is the part of one that a run can use.
type Inventory struct {
	Roster   roster.Roster[inventory.Host]
	Hosts    []string
	PlayDirs []string
	Reads    func(variable string) bool // whether the playbook may
}

// Inventory judges the files of an inventory, and the variables in them.
func (g *Guard) Inventory(inv Inventory) error {
	if g == nil {
		return nil
	}
	var bases []string
	for _, source := range inv.Roster.Sources() {
		if err := g.extensions(ansiblecfg.OnInventoryFiles, source); err != nil {
			return err
		}
		if paths.FirstDir([]string{source}) == "" {
			source = filepath.Dir(source)
		}
		bases = append(bases, source)
	}
	for _, dir := range varsDirs(slices.Concat(bases, inv.PlayDirs)...) {
		if err := g.extensions(ansiblecfg.OnVarsFiles, dir); err != nil {
			return err
		}
	}
	l := layers{inventory: varsDirs(bases...), play: varsDirs(inv.PlayDirs...)}
	if s, ok := g.settings[ansiblecfg.OnGroupOrder]; ok {
		l.order = s.List()
		if name := l.differing(inv); name != "" {
			return g.refuse(s.Effect, "the variable %s", name)
		}
	}
	return nil
}

// extensions refuses a file, at or below a path, that only one of Ansible and hrun takes for YAML.
func (g *Guard) extensions(effect ansiblecfg.Effect, root string) error {
	disputed := differing(g.settings[effect], ".json", ".yaml", ".yml")
	if len(disputed) == 0 {
		return nil
	}
	return filepath.WalkDir(paths.Real(root), func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // the inventory has reported it, unless it is a list of hosts
			return nil
		case entry.IsDir() && effect == ansiblecfg.OnInventoryFiles && slices.Contains([]string{"group_vars", "host_vars"}, entry.Name()):
			return fs.SkipDir
		case !entry.IsDir() && slices.Contains(disputed, filepath.Ext(path)):
			return g.refuse(effect, "the file %s", path)
		}
		return nil
	})
}

// layers ranks the values of groups by the names that the setting precedence has for them.
type layers struct {
	inventory, play []string // directories with group_vars or host_vars
	order           []string // the weakest first
}

// differing returns a variable that the run reads and that would have another value, or "".
func (l layers) differing(inv Inventory) string {
	_, config := inv.Roster.Config()
	for _, host := range inv.Hosts {
		h, _ := inv.Roster.Host(host)
		for _, name := range slices.Sorted(maps.Keys(h.Vars)) {
			if (inv.Reads(name) || value.IsConnectionVariable(name)) && l.differs(inv.Roster.Definitions(h, name), config.Merge) {
				return name
			}
		}
	}
	return ""
}

// differs takes the values of a variable, the strongest first.
func (l layers) differs(all []roster.Definition, merge bool) bool {
	isFromPlugin := func(d roster.Definition) bool { return d.Group != "" && filepath.Ext(d.Node.Place.File) == ".py" }
	if slices.ContainsFunc(all, isFromPlugin) { // its file does not tell the layer
		return true
	}
	var ranked []roster.Definition
	for _, d := range all {
		if d.Group == "" {
			ranked = append(ranked, d)
		}
	}
	for _, layer := range slices.Backward(l.order) {
		for _, d := range all {
			if d.Group != "" && l.has(layer, d) {
				ranked = append(ranked, d)
			}
		}
	}
	same := func(a, b roster.Definition) bool { return a.Node.Same(b.Node) }
	if len(all) > 0 && merge && all[0].Node.Kind == value.Mapping {
		return !slices.EqualFunc(all, slices.CompactFunc(ranked, same), same)
	}
	return len(all) > 0 && (len(ranked) == 0 || !same(ranked[0], all[0]))
}

func (l layers) has(layer string, d roster.Definition) bool {
	groups, source, _ := strings.Cut(layer, "_")
	if (groups == "all") != (d.Group == "all") {
		return false
	}
	switch source {
	case "plugins_inventory":
		return isIn(l.inventory, d)
	case "plugins_play":
		return isIn(l.play, d)
	}
	return !isIn(l.inventory, d) && !isIn(l.play, d)
}

func isIn(dirs []string, d roster.Definition) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(paths.Abs(d.Node.Place.File), paths.Abs(dir)+"/") })
}
