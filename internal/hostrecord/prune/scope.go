package prune

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// Scope returns what tells a run from the other runs of its project, and is the same in every checkout. The
// sources are its recipes, and its playbooks relative to root. An inventory is an absolute path or a list of hosts.
//
// Where that cannot be had, the scope differs between checkouts, which only keeps more.
func Scope(root string, sources, inventories []string) []string {
	var scope []string
	top, inRepository := paths.Repository(root)
	files := slices.DeleteFunc(slices.Clone(inventories), func(name string) bool { return !filepath.IsAbs(name) })
	for i, file := range files {
		files[i] = filepath.Join(realPath(filepath.Dir(file)), filepath.Base(file))
	}
	switch {
	case inRepository:
	case len(files) > 0:
		top = commonDirectory(root, filepath.Dir(slices.Min(files)))
	default:
		top = "/"
	}
	for _, source := range sources {
		scope = append(scope, "source "+filepath.Join(within(top, root), source))
	}
	for _, file := range files {
		scope = append(scope, "inventory "+within(top, file))
	}
	for _, name := range inventories {
		if !filepath.IsAbs(name) {
			scope = append(scope, "hosts "+name)
		}
	}
	slices.Sort(scope)
	return scope
}

func realPath(dir string) string {
	resolved, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return dir
	}
	return resolved
}

func commonDirectory(a, b string) string {
	for a != filepath.Dir(a) && !subpath.Within(b, a) {
		a = filepath.Dir(a)
	}
	return a
}

// within returns a path relative to a directory if it is in that, and otherwise as it is.
func within(dir, name string) string {
	relative, err := filepath.Rel(dir, name)
	if err != nil || !filepath.IsLocal(relative) {
		return name
	}
	return relative
}
