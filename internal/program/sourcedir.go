package program

import (
	"context"
	"os"
	"path"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/inventory"
)

// SourceDir returns the directory of a recipe's Go file, which -trimpath names by its import path,
// or else that of the executable. The inventory, which may be nil, knows where the project is.
func SourceDir(ctx context.Context, inv *inventory.Inventory, source string) string {
	return locate(ctx, inv, source).dir
}

// SourceName returns the name of the directory of a recipe's Go file, even if that is missing. If the
// program does not record the name, it is that of [SourceDir].
func SourceName(ctx context.Context, inv *inventory.Inventory, source string) string {
	at := locate(ctx, inv, source)
	if at.missing != "" {
		return at.missing
	}
	return filepath.Base(paths.Abs(at.dir))
}

type location struct {
	dir     string
	missing string // the name of the directory that dir replaces; may be empty
}

func locate(ctx context.Context, inv *inventory.Inventory, source string) location {
	for _, r := range BuildOf(ctx).Roles { // it may have no go.mod
		if r.Package == path.Dir(withoutVersion(source)) {
			return location{dir: r.Dir}
		}
	}
	type key string
	return PerJob(ctx, key(source), func() location { return findSource(inv, source) })
}

func findSource(inv *inventory.Inventory, source string) location {
	executable, _ := os.Executable()
	candidates := []string{source}
	if !filepath.IsAbs(source) {
		var starts []string
		if inv != nil {
			starts = roster.Unwrap(inv.Roster(inventory.Host{})).Resolver().PlayDirs()
		}
		candidates = nil
		for _, start := range append(starts, ".", filepath.Dir(executable)) {
			candidates = append(candidates, inModulesAround(start, source)...)
		}
	}
	for _, file := range candidates {
		if _, err := os.Stat(file); err == nil {
			return location{dir: filepath.Dir(file)}
		}
	}
	return location{dir: filepath.Dir(executable), missing: compiledDirName(source)}
}

// compiledDirName returns the name of the directory that a file was compiled in, or "". For the root
// of a module, -trimpath replaces that name.
func compiledDirName(source string) string {
	if filepath.IsAbs(source) {
		return filepath.Base(filepath.Dir(source))
	}
	dir := path.Dir(withoutVersion(source))
	isRoot := func(m *debug.Module) bool { return m.Path == dir }
	info, ok := debug.ReadBuildInfo()
	if !ok || dir == "." || isRoot(&info.Main) || slices.ContainsFunc(info.Deps, isRoot) {
		return ""
	}
	return path.Base(dir)
}

// inModulesAround returns where a file with that import path would be in the modules that contain
// a directory, or in those that they replace with a directory.
func inModulesAround(dir, source string) (files []string) {
	dir, _ = filepath.Abs(dir)
	source = withoutVersion(source)
	for last := ""; dir != last; last, dir = dir, filepath.Dir(dir) {
		text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
		for line := range strings.Lines(string(text)) {
			line, _, _ = strings.Cut(strings.ReplaceAll(line, `"`, ""), "//")
			var module, root string
			switch words := strings.Fields(strings.TrimPrefix(line, "replace ")); {
			case len(words) == 2 && words[0] == "module":
				module, root = words[1], dir
			case len(words) > 2 && words[len(words)-2] == "=>":
				module, root = words[0], words[len(words)-1]
				if !filepath.IsAbs(root) {
					root = filepath.Join(dir, root)
				}
			}
			if rest, ok := strings.CutPrefix(source, module+"/"); ok && module != "" {
				files = append(files, filepath.Join(root, rest))
			}
		}
	}
	return files
}

func withoutVersion(source string) string {
	module, rest, versioned := strings.Cut(source, "@")
	if !versioned {
		return source
	}
	_, rest, _ = strings.Cut(rest, "/")
	return path.Join(module, rest)
}
