package recipeid

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Former returns the lists of names under which earlier releases may have known a run: as typed, and with its
// directories absolute, as in a saved plan, or relative to the working directory or to the project's. The sources
// are as typed, and isPackage tells those that are directories.
func (n Namer) Former(sources []string, isPackage func(i int) bool) (lists [][]string) {
	for _, spell := range []func(typed string) string{
		filepath.Clean,
		paths.Real,
		func(typed string) string { return relative(paths.Real("."), paths.Real(typed)) },
		func(typed string) string { return relative(n.Root, paths.Real(typed)) },
	} {
		names := slices.Clone(sources)
		for i, typed := range sources {
			if isPackage(i) {
				names[i] = spell(typed)
			}
		}
		lists = append(lists, names)
	}
	return lists
}
