// Package recipeid tells whose claims a run makes in the host record, since a prune must not remove the files of
// another recipe or project.
//
// A name should be the same in every checkout, so two Go recipes may share one, as two clones of a template do.
// Their [Namer.Place] usually still differs, and a prune only names what is claimed from another place.
package recipeid

import (
	"context"
	"net/url"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Namer names the recipes of one run. Its methods take a recipe as it was typed.
type Namer struct {
	Catalog     catalog.Catalog
	Inventories []string // as typed; may be empty
	Root        string   // the project's directory, which takes their place if none is a path
	Program     Program
	Warn        func(string) // is called if git fails
}

// Name returns the name of a Go recipe. One of hrun's own stays as it is. Any other has no slash, and a prefix
// that the names of earlier releases lack.
func (n Namer) Name(ctx context.Context, typed string) string {
	if catalog.IsPath(typed) {
		return "package " + url.PathEscape(n.address(ctx, paths.Real(typed)))
	}
	r, _ := n.Catalog.Find(typed) // the run has found it
	source := packageOf(r)
	if n.Program.Path == "" || source == builtInPackage(r.Name) {
		return typed
	}
	isUsersPackage := source != "" && source != "main" && !strings.HasPrefix(source, gotool.Hrun+"/")
	if !isUsersPackage {
		source = n.Program.Path
	}
	return "program " + url.PathEscape(source+" "+typed)
}

// packageOf returns the import path of a recipe's type, or "".
func packageOf(r catalog.Recipe) string {
	if r.Defaults == nil {
		return ""
	}
	t := reflect.TypeOf(r.Defaults)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.PkgPath()
}

// builtInPackage returns the import path that a recipe of that name has if it is one of hrun's own.
func builtInPackage(name string) string {
	name, _, _ = strings.Cut(name, "@")
	name, _, _ = strings.Cut(name, "/")
	return gotool.Hrun + "/recipes/" + name
}

// Place returns where a Go recipe is, as seen from the inventories. It returns "" for those of the hrun
// command itself.
func (n Namer) Place(typed string) string {
	switch {
	case catalog.IsPath(typed):
		return n.fromInventories(paths.Real(typed))
	case n.Program.File != "":
		return n.Program.Path + " " + n.fromInventories(n.Program.File)
	}
	return n.Program.Path
}

// Origins returns a function that is safe for concurrent use. It takes the file that sets the project's name in the
// host record. If other projects may use that file too, it returns the project's origin, and otherwise "".
func (n Namer) Origins(ctx context.Context) func(file string) string {
	origin := sync.OnceValue(func() string {
		top, inRepository := paths.Repository(n.Root)
		if !inRepository {
			return n.Root
		}
		return n.originOf(ctx, top)
	})
	return func(file string) string {
		if !n.mayBeShared(file) {
			return ""
		}
		return origin()
	}
}

// mayBeShared reports whether a file is outside the project. Without a repository, the claims go by the path from
// the inventory to the playbook, so the directory around an inventory counts as inside.
func (n Namer) mayBeShared(file string) bool {
	if paths.FirstExisting([]string{file}) == "" { // a program may have set the name
		return false
	}
	target := paths.Real(file)
	top, inRepository := paths.Repository(n.Root)
	if inRepository {
		return !belongsTo(top, target)
	}
	inside := []string{n.Root}
	for _, inventory := range n.Inventories {
		inside = append(inside, paths.Real(filepath.Dir(paths.Abs(inventory))))
	}
	return !slices.ContainsFunc(inside, func(dir string) bool { return filepath.IsLocal(relative(dir, target)) })
}

// address returns a directory as seen from the inventories, unless one of them is outside its git repository.
// It is then known by the repository's origin and its path in that.
func (n Namer) address(ctx context.Context, dir string) string {
	top, inRepository := paths.Repository(dir)
	isOutside := func(base string) bool { return !belongsTo(top, base) }
	if !inRepository || !slices.ContainsFunc(n.bases(), isOutside) {
		return n.fromInventories(dir)
	}
	return n.originOf(ctx, top) + " " + relative(top, dir)
}

// fromInventories returns the paths that lead from the inventories to a file or directory.
func (n Namer) fromInventories(name string) string {
	var ways []string
	for _, base := range n.bases() {
		ways = append(ways, relative(base, name))
	}
	slices.Sort(ways)
	return strings.Join(ways, "\n")
}

// bases returns the directories of the inventories, behind any links.
func (n Namer) bases() (dirs []string) {
	for _, name := range n.Inventories {
		dir := paths.FirstDir([]string{paths.Real(name)})
		if dir != "" {
			dirs = append(dirs, dir)
		}
	}
	if len(dirs) == 0 {
		return []string{n.Root}
	}
	return dirs
}

func relative(base, name string) string {
	way, err := filepath.Rel(base, name)
	if err != nil {
		return name
	}
	return way
}
