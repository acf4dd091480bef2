package recipeid

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Former returns the lists of names under which earlier releases may have known a run: as typed, and with its
// directories absolute, as in a saved plan, or relative to the working directory or to the project's. The sources
// are as typed, and isPackage tells those that are directories.
//
// It leaves out a list in which a directory reads like a recipe of the catalog, as ./vm does, since the claims
// of that recipe have kept their name.
func (n Namer) Former(sources []string, isPackage func(i int) bool) (lists [][]string) {
	for _, spell := range []func(typed string) string{
		filepath.Clean,
		paths.Real,
		func(typed string) string { return relative(paths.Real("."), paths.Real(typed)) },
		func(typed string) string { return relative(n.Root, paths.Real(typed)) },
	} {
		names := slices.Clone(sources)
		isTaken := false
		for i, typed := range sources {
			if isPackage(i) {
				names[i] = spell(typed)
				isTaken = isTaken || n.keepsName(names[i])
			}
		}
		if !isTaken {
			lists = append(lists, names)
		}
	}
	return lists
}

// keepsName reports whether a name is that of one of hrun's own recipes.
func (n Namer) keepsName(name string) bool {
	r, err := n.Catalog.Find(name)
	return err == nil && !catalog.IsPath(name) && packageOf(r) == builtInPackage(r.Name)
}
