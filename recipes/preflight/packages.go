package preflight

import (
	"slices"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/packages"
)

// Packages makes each host's first read-only stage check that the packages which the
// later stages install are available. Call it last in Build, with the stages that
// the recipe has added.
func Packages(stages []*recipes.Stage) {
	checked := map[string]bool{}
	for i, s := range stages {
		for _, h := range s.Hosts {
			if !s.ReadOnly() || checked[h.Name] {
				continue
			}
			checked[h.Name] = true
			if all := installed(h.Name, stages[i+1:]); len(all.Names) > 0 {
				h.Do(packages.Available{Set: all})
			}
		}
	}
}

// installed returns the packages that the stages install on a host.
func installed(host string, stages []*recipes.Stage) (all packages.Set) {
	for _, s := range stages {
		i := slices.IndexFunc(s.Hosts, func(h *recipes.Host) bool { return h.Name == host })
		if i < 0 {
			continue
		}
		for _, w := range s.Hosts[i].Work {
			if set, ok := w.Task.(packages.Set); ok {
				if both, ok := all.Merge(packages.Set{Names: set.Names, DNF: set.DNF}); ok {
					all = both.(packages.Set)
				}
			}
		}
	}
	return all
}
