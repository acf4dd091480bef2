// Package compile builds hrun together with a user's recipes and roles, and caches the
// program by the content of its sources. It never writes to the user's directories.
package compile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// Packages are the absolute directories that a program is built from. Those of the recipes belong to
// one module.
type Packages struct{ Recipes, Roles []string }

// Build compiles the packages, and returns the path of the program. Try [Cached] first.
func Build(ctx context.Context, wanted Packages) (program string, err error) {
	cache, err := entryOf(wanted)
	if err != nil {
		return "", err
	}
	scratch, err := cache.scratch()
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	b := builder{dirs: wanted.Recipes, scratch: scratch, overlay: map[string]string{}}
	if len(b.dirs) > 0 {
		b.home = b.dirs[0]
	}
	if err := b.findRoles(wanted.Roles); err != nil {
		return "", err
	}
	if err := b.prepare(ctx); err != nil {
		return "", err
	}
	if err := b.writeOverlay(); err != nil {
		return "", err
	}
	module := setup{around: gotool.Around(b.home), flags: b.flags}
	packages, err := b.packages(ctx, module)
	if err != nil {
		return "", err
	}
	sources, digest, err := b.sources(packages)
	if err != nil {
		return "", err
	}
	chosen, err := b.preferWorkspace(ctx, module, packages)
	if err != nil {
		return "", err
	}
	program, err = b.link(ctx, chosen, digest)
	if err != nil {
		return "", err
	}
	packages, err = b.packages(ctx, module)
	if err != nil {
		return "", err
	}
	if _, after, err := b.sources(packages); err != nil || after != digest {
		return "", errors.Join(errors.New("the source changed while it was being compiled; try again"), err)
	}
	return cache.store(program, sources, digest)
}

// builder is one compilation.
type builder struct {
	dirs    []string // of the recipes
	home    string   // where go runs
	scratch string
	overlay map[string]string

	env     struct{ GOMOD, GOWORK, GOMODCACHE, GOROOT, GOENV string }
	recipes []recipe
	roles   []role
	flags   []string // for go list and go build

	hasOwnModule bool // the go.mod in use is the one in scratch
}

// setup is one way to run the go command.
type setup struct {
	around  gotool.Surroundings
	flags   []string // for go list and go build
	ldflags string
}

// prepare finds the recipes, and checks that their module has all that they import.
func (b *builder) prepare(ctx context.Context) error {
	dir := cmp.Or(b.home, b.scratch)
	env, err := gotool.Run(ctx, dir, "env", "-json", "GOMOD", "GOWORK", "GOMODCACHE", "GOROOT", "GOENV")
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(env), &b.env); err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	if b.home == "" {
		return b.implyModule()
	}
	for _, file := range []string{b.env.GOMOD, b.env.GOWORK} {
		if err := checkOwner(file); err != nil {
			return err
		}
	}
	if b.env.GOMOD == "" || b.env.GOMOD == os.DevNull {
		return errors.New(`it is not in a Go module; "hrun init DIR" creates one`)
	}
	packages, err := gotool.List(ctx, dir, append([]string{"-deps", b.home}, b.dirs...)...)
	if err != nil {
		return err
	}
	var hrun string
	for _, p := range packages {
		if p.Module.Path == gotool.Hrun {
			hrun = p.Module.Dir
		}
		if !p.DepOnly && len(b.dirs) > 0 {
			r, err := inspect(p)
			if err != nil {
				return err
			}
			b.recipes = append(b.recipes, r)
		}
	}
	if hrun == "" || b.env.GOWORK != "" && b.env.GOWORK != "off" { // vendored, or in a workspace
		if i := slices.IndexFunc(b.roles, func(r role) bool { return r.implied }); i >= 0 {
			return fmt.Errorf("%s is in no module that requires hrun, so it cannot be compiled with one that is vendored or in a workspace", b.roles[i].dir)
		}
		return nil
	}
	return b.copyModule(hrun)
}

// checkOwner refuses a go.mod or a go.work with which another user could replace any package. The path may be empty.
func checkOwner(file string) error {
	if !filepath.IsAbs(file) || !fileowner.Planted(file) {
		return nil
	}
	return fmt.Errorf("%s belongs to %s and every user can write to its directory; if you trust it, fix this with chmod o-w %s",
		file, fileowner.Name(fileowner.Of(file)), filepath.Dir(file))
}

// packages lists all packages of the program, except main.
func (b *builder) packages(ctx context.Context, with setup) ([]gotool.Package, error) {
	args := slices.Concat(with.flags, []string{"-deps", gotool.Hrun + "/cmd/hrun/builtin"}, b.dirs)
	for _, r := range b.roles {
		args = append(args, r.importPath())
	}
	packages, err := with.around.List(ctx, args...)
	if err != nil && with.around.IsVendored() {
		err = fmt.Errorf("%w\nA module that vendors its dependencies must also vendor the tool %s/cmd/hrun, in a current version", err, gotool.Hrun)
	}
	return packages, err
}

// sources returns the files that the packages depend on and that can change.
func (b *builder) sources(packages []gotool.Package) (s sources, digest string, err error) {
	s = sources{}
	s.addFiles(b.env.GOENV, b.env.GOWORK, filepath.Join(b.env.GOROOT, "VERSION"))
	if b.home != b.scratch {
		s.addModules(b.home)
	}
	for _, r := range b.roles {
		s.addModules(r.dir)
	}
	for _, p := range packages {
		if !p.Standard && !subpath.Below(p.Dir, b.env.GOMODCACHE) {
			s.add(p.Dir, append(p.EmbedPatterns, "*.go", "*.[chs]")...)
			s.addFiles(p.Module.GoMod)
		}
	}
	delete(s, b.scratch)
	digest, err = s.digest()
	return s, digest, err
}

const mainPackage = "./hrun-main"

// writeOverlay places the main package below the first recipe, so that this may be an internal package.
func (b *builder) writeOverlay() error {
	b.overlay[filepath.Join(b.home, mainPackage, "main.go")] = b.path("main.txt")
	b.flags = append(b.flags, "-overlay", b.path("overlay.json"))
	return saveOverlay(b.path("overlay.json"), b.overlay)
}

func saveOverlay(file string, replace map[string]string) error {
	text, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	return errors.Join(err, os.WriteFile(file, text, 0o600))
}

func (b *builder) link(ctx context.Context, with setup, digest string) (string, error) {
	if err := os.WriteFile(b.path("main.txt"), mainSource(b.recipes, b.roles, digest), 0o600); err != nil {
		return "", err
	}
	build := []string{"build", "-buildvcs=false", "-ldflags=-s " + with.ldflags, "-o", b.path("hrun")}
	if gotool.OwnSettings().TrimPath {
		build = append(build, "-trimpath")
	}
	_, err := with.around.Run(ctx, slices.Concat(build, with.flags, []string{mainPackage})...)
	return b.path("hrun"), b.withRolePaths(err)
}

func (b *builder) path(name string) string { return filepath.Join(b.scratch, name) }
