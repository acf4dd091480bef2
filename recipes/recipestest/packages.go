package recipestest

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
)

// packagesAfter returns what the probe of a set prints after some earlier tasks. It reports false if none of those
// names one of its packages. The name of a set changes with every edit, so it has no namesake among them.
func packagesAfter(earlier []tasks.Task, set packages.Set) (output string, related bool) {
	host := packages.Set{Manager: set.Manager, DNF: set.DNF, Names: slices.Clone(set.Absent)} // as in its own sample
	own := slices.Concat(set.Names, set.Latest, set.Absent, set.Held, set.Released)
	for _, t := range earlier {
		was, is := t.(packages.Set)
		if !is {
			continue
		}
		installed := slices.Concat(withoutPackages(was.Names, set.Latest), was.Latest) // the others may be old
		removed := was.Absent
		if set.Purge && !was.Purge { // their configuration may be left
			removed = withoutPackages(removed, set.Absent)
		}
		host.Names = append(withoutPackages(host.Names, slices.Concat(installed, removed)), installed...)
		host.Names = append(host.Names, withoutPackages(was.Held, host.Names)...)
		host.Held = append(withoutPackages(host.Held, slices.Concat(was.Held, was.Released, was.Absent)), was.Held...)
		related = related || len(withoutPackages(own, slices.Concat(installed, was.Absent, was.Held))) < len(own)
	}
	_, output = host.Sample()
	return output, related
}

// withoutPackages ignores versions.
func withoutPackages(all, unwanted []string) []string {
	name := func(spec string) string {
		name, _, _ := strings.Cut(spec, "=")
		return name
	}
	return slices.DeleteFunc(slices.Clone(all), func(spec string) bool {
		return slices.ContainsFunc(unwanted, func(other string) bool { return name(other) == name(spec) })
	})
}
