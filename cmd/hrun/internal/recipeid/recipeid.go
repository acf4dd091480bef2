// Package recipeid names the Go recipes of a run, and the project of its playbooks, for the claims in the host record.
//
// Invariant: no name stands for two recipes, since a prune of one would remove the files of the other. A recipe
// should also keep its name in every checkout; where it does not, a prune only keeps more.
package recipeid

import (
	"cmp"
	"context"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Namer names the recipes of one run.
type Namer struct {
	Catalog   catalog.Catalog
	Inventory string // its first file or directory; may be empty
	Root      string // the project's directory, which then takes the place of the inventory
	Program   string // see [Program]
}

// Name returns the name of a recipe, given as it was typed. One of hrun's own stays as it is. Any other has
// no slash, and a prefix that the names of earlier releases lack.
func (n Namer) Name(ctx context.Context, typed string) string {
	if catalog.IsPath(typed) {
		return "package " + url.PathEscape(n.place(ctx, paths.Real(typed)))
	}
	if n.Program == "" || n.isBuiltIn(typed) {
		return typed
	}
	return "program " + url.PathEscape(n.Program+" "+typed)
}

// isBuiltIn reports whether a user's program offers one of hrun's recipes under its usual name.
func (n Namer) isBuiltIn(typed string) bool {
	r, err := n.Catalog.Find(typed)
	if err != nil || r.Defaults == nil {
		return false
	}
	name, _, _ := strings.Cut(r.Name, "@")
	name, _, _ = strings.Cut(name, "/")
	return reflect.TypeOf(r.Defaults).PkgPath() == gotool.Hrun+"/recipes/"+name
}

// Project returns what tells the playbooks in Root from those of other projects that use one of the inventories,
// and so have the same name in the host record. It returns "" if the inventories are the project's own.
func (n Namer) Project(ctx context.Context, inventories []string) string {
	i := slices.IndexFunc(inventories, n.mayBeShared)
	if i < 0 {
		return ""
	}
	n.Inventory = inventories[i]
	return n.place(ctx, n.Root)
}

// mayBeShared reports whether an inventory is outside the project. Without a repository that only matters for
// a link, since the claims go by the path from the inventory to the playbook anyway.
func (n Namer) mayBeShared(inventory string) bool {
	info, err := os.Lstat(filepath.Clean(inventory))
	if err != nil { // such as a list of hosts
		return false
	}
	target := paths.Real(inventory)
	top, inRepository := paths.Repository(n.Root)
	if inRepository {
		return !belongsTo(top, target)
	}
	return info.Mode()&fs.ModeSymlink != 0 && !filepath.IsLocal(relative(n.Root, target))
}

// place returns where a directory is: relative to the inventory, unless that is outside its git repository.
// It is then known by the repository's origin, or else by its absolute path.
func (n Namer) place(ctx context.Context, dir string) string {
	base := n.Root
	if n.Inventory != "" {
		base = paths.FirstDir([]string{paths.Real(n.Inventory)})
	}
	top, inRepository := paths.Repository(dir)
	if !inRepository || belongsTo(top, base) {
		return relative(base, dir)
	}
	origin := originOf(ctx, top)
	if origin == "" {
		return dir
	}
	return origin + " " + relative(top, dir)
}

// belongsTo reports whether a path is in the repository at top, and not in one of its submodules.
func belongsTo(top, name string) bool {
	own, found := paths.Repository(name)
	return found && own == top
}

func relative(base, dir string) string {
	name, err := filepath.Rel(base, dir)
	if err != nil {
		return dir
	}
	return name
}

// originOf returns the server and the path of a repository's origin, or "". It leaves out the protocol, the port
// and the login, which differ between clones.
func originOf(ctx context.Context, top string) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	out, _ := exec.CommandContext(ctx, "git", "-C", top, "config", "--get", "remote.origin.url").Output() // it fails if there is none
	address := strings.TrimSpace(string(out))
	server, name, hasColon := strings.Cut(address, ":")
	if hasColon && !strings.HasPrefix(name, "//") { // as in git@example.com:shop
		address = "ssh://" + server + "/" + strings.TrimPrefix(name, "/")
	}
	u, err := url.Parse(address)
	if err == nil && u.Host != "" {
		address = strings.ToLower(u.Hostname()) + u.Path
	}
	return strings.TrimSuffix(strings.TrimRight(address, "/"), ".git")
}

// Former returns the lists of names under which earlier releases may have known a run: as typed, and with its
// directories absolute, as in a saved plan, or relative to the working directory. The sources are as typed,
// and isPackage tells those that are directories.
func Former(sources []string, isPackage func(i int) bool) [][]string {
	absolute := slices.Clone(sources)
	fromHere := slices.Clone(sources)
	for i, name := range sources {
		if isPackage(i) {
			absolute[i] = paths.Real(name)
			fromHere[i] = relative(paths.Real("."), absolute[i])
		}
	}
	return [][]string{sources, absolute, fromHere}
}

// Program returns what tells a user's program from others. It returns "" for hrun, and for what that has compiled.
func Program(c catalog.Catalog) string {
	info, known := debug.ReadBuildInfo()
	c.Compile = false // a user's program may compile too
	switch {
	case !known || c.MayRecompile() || strings.HasPrefix(info.Path, gotool.Hrun+"/"):
		return ""
	case info.Path == "command-line-arguments": // as with "go run main.go"
		return mainFile()
	}
	return info.Path
}

// mainFile returns the source file of the function main or, if its absolute path is not known, the executable.
func mainFile() string {
	callers := make([]uintptr, 256)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, more := frames.Next()
		if frame.Function == "main.main" && filepath.IsAbs(frame.File) {
			return frame.File
		}
		if !more {
			executable, _ := os.Executable() // it only fails without /proc
			return cmp.Or(executable, os.Args[0])
		}
	}
}
