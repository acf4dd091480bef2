package compile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
)

// This file writes the go.mod that the program is built with.

const goVersion = "go 1.27.0\n"

// implyModule makes the scratch directory the module of roles that have none. It uses the hrun that
// this program was built from.
func (b *builder) implyModule() error {
	version, clone := gotool.OwnModule()
	mod := "module hrun.invalid/main\n" + goVersion + "require " + gotool.Hrun + " "
	var sumsIn []string
	switch {
	case clone != "":
		mod += fmt.Sprintf("v0.0.0\nreplace %s => %q\n", gotool.Hrun, clone)
		sumsIn = []string{clone}
	case version != "":
		mod += version + "\n"
	default:
		return fmt.Errorf("the project has no go.mod that requires hrun, and this build of hrun cannot be downloaded as a module; set %s to a clone of hrun", gotool.CloneVariable)
	}
	b.home = b.scratch
	b.flags = []string{"-mod=mod"}
	b.env.GOMOD = b.path("go.mod")
	return b.writeModule([]byte(mod), sumsIn)
}

// copyModule lets the go command add the dependencies of hrun's command line to a copy of
// go.mod: "go mod tidy" drops them, since recipes do not import them. Their versions and
// checksums are those in hrun's own module.
func (b *builder) copyModule(hrun string) error {
	mod, err := os.ReadFile(b.env.GOMOD)
	if err != nil {
		return err
	}
	b.flags = []string{"-mod=mod", "-modfile=" + b.path("go.mod")}
	return b.writeModule(mod, []string{filepath.Dir(b.env.GOMOD), hrun})
}

// writeModule writes a go.mod with what the roles outside its module need, and a go.sum that joins
// theirs and those of some directories.
func (b *builder) writeModule(text []byte, sumsIn []string) error {
	mod, err := modfile.Parse(b.env.GOMOD, text, nil)
	if err != nil {
		return err
	}
	linked := map[string]string{filepath.Dir(b.env.GOMOD): mod.Module.Mod.Path} // the paths of the modules, by their roots
	for i := range b.roles {
		r := &b.roles[i]
		if linked[r.root] == "" {
			linked[r.root], err = b.require(mod, *r, linked)
			if err != nil {
				return err
			}
			sumsIn = append(sumsIn, r.root)
		}
		r.module = linked[r.root]
	}
	var sums []byte
	for _, dir := range sumsIn {
		more, _ := os.ReadFile(filepath.Join(dir, "go.sum")) // go looks up missing checksums
		sums = slices.Concat(sums, more, []byte("\n"))
	}
	b.hasOwnModule = true
	text, err = mod.Format()
	return errors.Join(err, os.WriteFile(b.path("go.mod"), text, 0o600), os.WriteFile(b.path("go.sum"), sums, 0o600))
}

// require adds the module of a role to the main one, and returns its path. That is made up if the role
// has no go.mod, or if another module has the same path.
func (b *builder) require(main *modfile.File, r role, linked map[string]string) (path string, err error) {
	text := []byte("module none\n" + goVersion)
	if !r.implied {
		text, err = os.ReadFile(filepath.Join(r.root, "go.mod"))
		if err != nil {
			return "", err
		}
	}
	own, err := modfile.Parse(filepath.Join(r.root, "go.mod"), text, nil)
	if err != nil {
		return "", err
	}
	path = r.module
	if r.implied || slices.Contains(slices.Collect(maps.Values(linked)), path) {
		path = fmt.Sprint("hrun.invalid/role", len(linked))
		if err := b.rename(own, r.root, path); err != nil {
			return "", err
		}
	}
	_, major, _ := module.SplitPathVersion(path) // go reports an invalid path
	version := cmp.Or(module.PathMajorPrefix(major), "v0") + ".0.0"
	return path, errors.Join(main.AddRequire(path, version), main.AddReplace(path, "", r.root, ""), inheritReplacements(main, own, r.root))
}

// rename makes go see a go.mod with another path in a directory.
func (b *builder) rename(mod *modfile.File, root, path string) error {
	if err := mod.AddModuleStmt(path); err != nil {
		return err
	}
	name := b.path(filepath.Base(path) + ".mod")
	b.overlay[filepath.Join(root, "go.mod")] = name
	text, err := mod.Format()
	return errors.Join(err, os.WriteFile(name, text, 0o600))
}

// inheritReplacements copies the replace lines of a role's module, since go heeds only those of the
// main one. That keeps its own, and its version of hrun unless the role requires a later one.
func inheritReplacements(main, own *modfile.File, root string) (err error) {
	for _, line := range own.Replace {
		from, to := line.Old, line.New
		isReplaced := slices.ContainsFunc(main.Replace, func(r *modfile.Replace) bool {
			return r.Old.Path == from.Path && (r.Old.Version == "" || r.Old.Version == from.Version)
		})
		if isReplaced || from.Path == main.Module.Mod.Path {
			continue
		}
		for _, required := range own.Require {
			if from.Path == gotool.Hrun && required.Mod.Path == gotool.Hrun {
				from.Version = required.Mod.Version
			}
		}
		if to.Version == "" {
			to.Path = gotool.Resolve(root, to.Path)
		}
		err = errors.Join(err, main.AddReplace(from.Path, from.Version, to.Path, to.Version))
	}
	return err
}
