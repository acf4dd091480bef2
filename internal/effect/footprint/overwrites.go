package footprint

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// Overwrites returns the files whose content a script visibly replaces or edits. It leaves out those
// that it only appends to, and names that the shell expands.
func Overwrites(dir, script string) (names []string) {
	f := finder{dir: dir, claiming: true, overwriting: true}
	f.script(script, maxNesting)
	for _, r := range f.alters {
		if r.Kind != effect.Mentioned && !strings.Contains(r.Name, effect.Wildcard) && !slices.Contains(names, r.Name) {
			names = append(names, r.Name)
		}
	}
	return names
}

// overwrite takes a program for which [finder.call] would also list files that keep their content. It
// reports false for the others.
func (f *finder) overwrite(program string, args, operands []string) bool {
	switch program {
	case "chmod", "chown", "chgrp", "ln", "patch", "rm", "rmdir", "shred", "sort", "truncate", "unlink":
		return true
	case "cp", "install", "mv":
		intoDirectory := hasOption(args, "t") || slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--target") })
		if !intoDirectory && len(operands) > 1 {
			f.write(effect.Path, operands[len(operands)-1:])
		}
		return true
	}
	return false
}
