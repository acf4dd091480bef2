package checkout

import (
	"maps"
	"path/filepath"
	"slices"
)

// Differences explains why a worker has built another play, with phrases such as "site.yml is
// different". Files are the absolute paths that its play is made from. Other files of the project may
// differ without harm, so it names one that the worker lacks only if it finds nothing else.
func Differences(listed []byte, top string, files []string) (all []string) {
	v, err := NewVerifier(listed, Options{Top: top, Warn: func(string) {}})
	if err != nil {
		return nil
	}
	dirs := map[string]bool{}
	for _, path := range slices.Sorted(slices.Values(files)) {
		dirs[filepath.Dir(path)] = true
		theirs, have, known := v.lookUp(path)
		switch own, here := stat(path); {
		case !known || !here || own.Dir:
		case !have:
			all = append(all, v.name(path)+" is left over")
		case own.Size != theirs.Size:
			all = append(all, v.name(path)+" is different")
		case theirs.Sum != "":
			if got, err := sum(path); err == nil && got != theirs.Sum {
				all = append(all, v.name(path)+" is different")
			}
		}
	}
	if all != nil {
		return all
	}
	for _, dir := range slices.Sorted(maps.Keys(dirs)) {
		for _, name := range v.dirs[dir].names() {
			if _, here := stat(filepath.Join(dir, name)); !here {
				all = append(all, v.name(filepath.Join(dir, name))+" is missing")
			}
		}
	}
	return all
}
