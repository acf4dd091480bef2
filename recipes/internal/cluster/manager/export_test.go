package manager

import "slices"

// Swept returns the units and the paths that retiring a manager looks for.
func Swept(m Manager) (units, paths []string) {
	own, shared := m.footprint(), sharedFootprint()
	return slices.Concat(own.helpers(), own.daemons, shared.helpers(), shared.daemons, []string{string(m)}),
		slices.Concat(own.paths(), own.data, shared.paths(), []string{m.config()})
}
