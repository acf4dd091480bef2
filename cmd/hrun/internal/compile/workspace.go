package compile

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
)

// preferWorkspace returns a setup that reuses the packages that were compiled in hrun's clone, or
// else the module's own setup.
//
// With -trimpath, Go's build cache knows a package by the version of its module. A clone has no
// version in its own build or in a workspace, but has one behind a replace directive. So the program
// is built in a temporary workspace, provided that this selects the same packages as the module.
func (b *builder) preferWorkspace(ctx context.Context, module setup, packages []gotool.Package) (setup, error) {
	i := slices.IndexFunc(packages, isFromClone)
	if i < 0 || !b.hasOwnModule {
		return module, nil
	}
	workspace, err := b.writeWorkspace(packages[i].Module, packages)
	if err != nil {
		return setup{}, err
	}
	selected, err := b.packages(ctx, workspace)
	if err != nil || !slices.EqualFunc(packages, selected, sameSource) { // GOFLAGS may rule out a workspace
		return module, ctx.Err()
	}
	return workspace, nil
}

func isFromClone(p gotool.Package) bool {
	return p.Module.Path == gotool.Hrun && modfile.IsDirectoryPath(p.Module.Replace.Path)
}

func sameSource(a, b gotool.Package) bool { return a.ImportPath == b.ImportPath && a.Dir == b.Dir }

// writeWorkspace writes a workspace of the main module and the clone. The main module requires
// the versions that the packages have. The clone's go.mod is hidden behind one without
// requirements or replacements, so that it can neither change a version nor cause a download.
func (b *builder) writeWorkspace(clone gotool.Module, packages []gotool.Package) (setup, error) {
	text, err := os.ReadFile(b.path("go.mod"))
	if err != nil {
		return setup{}, err
	}
	mod, err := modfile.Parse(b.env.GOMOD, text, nil)
	if err != nil {
		return setup{}, err
	}
	for _, p := range packages {
		if p.Module.Version != "" {
			_ = mod.AddRequire(p.Module.Path, p.Module.Version) // it never fails
		}
	}
	mod.Cleanup()
	sums, err := os.ReadFile(b.path("go.sum"))
	if err != nil {
		return setup{}, err
	}
	overlay := maps.Clone(b.overlay)
	overlay[b.env.GOMOD] = b.path("main.mod")
	overlay[clone.GoMod] = b.path("clone.mod")
	work := b.path("clone.work")
	workspace := setup{
		around:  gotool.Around(b.home).InWorkspace(work),
		flags:   []string{"-overlay", work + ".json"},
		ldflags: gotool.ReplacementFlag(clone.Replace.Path),
	}
	return workspace, errors.Join(
		os.WriteFile(b.path("main.mod"), modfile.Format(mod.Syntax), 0o600),
		os.WriteFile(b.path("clone.mod"), fmt.Appendf(nil, "module %s\ngo %s\n", clone.Path, clone.GoVersion), 0o600),
		os.WriteFile(work, workFile(mod, filepath.Dir(b.env.GOMOD), clone.Dir), 0o600),
		os.WriteFile(work+".sum", sums, 0o600),
		saveOverlay(work+".json", overlay),
	)
}

// workFile returns a go.work for some directories. It repeats the directives of the main module
// that go ignores in a workspace.
func workFile(main *modfile.File, dirs ...string) (text []byte) {
	if main.Go != nil {
		text = fmt.Appendf(text, "go %s\n", main.Go.Version)
	}
	if main.Toolchain != nil {
		text = fmt.Appendf(text, "toolchain %s\n", main.Toolchain.Name)
	}
	for _, setting := range main.Godebug {
		text = fmt.Appendf(text, "godebug %s=%s\n", setting.Key, setting.Value)
	}
	for _, dir := range dirs {
		text = fmt.Appendf(text, "use %q\n", dir)
	}
	return text
}
