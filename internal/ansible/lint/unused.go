package lint

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// minSetting is the length from which two names are unlikely to be similar by chance.
const minSetting = 8

// reportUnused finds misspelled settings. They cause no error: the role just uses its default.
//
// An inventory also serves other playbooks, so a variable that nothing reads is only reported if it is
// one slip away from a default that the inventory does not set.
func (k *review) reportUnused() {
	var defaults, unused []string
	for _, name := range sortedKeys(k.variables) {
		only := func(from origin) bool {
			return !slices.ContainsFunc(k.variables[name], func(d definition) bool { return d.from != from })
		}
		switch {
		case len(name) < minSetting || strings.HasPrefix(name, factPrefix):
		case k.read[name] && only(fromDefaults):
			defaults = append(defaults, name)
		case !k.read[name] && !k.texts[name] && only(fromInventory):
			unused = append(unused, name)
		}
	}
	for _, name := range unused {
		if slip := slipFor(name, defaults); slip != "" && spelling.Distance(name, slip) == 1 {
			for _, d := range k.variables[name] {
				at := d.value.Place
				at.File = k.Loader.Shown(at.File)
				k.report(warning.UnusedVariable, at, slip, "nothing uses the variable %s", name)
			}
		}
	}
}
