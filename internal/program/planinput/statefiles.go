package planinput

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Many CI jobs keep their home or their caches in the checkout. Every run of hrun writes there, the one that
// makes the plan included, so those files count only if a task names them.

// ownPlaces returns the paths in the project at which hrun, and the tools that it starts, keep state and caches.
func (e *Extent) ownPlaces() map[string]bool {
	all := slices.Clone(e.State)
	for _, name := range []string{"XDG_STATE_HOME", "XDG_CACHE_HOME", "XDG_RUNTIME_DIR", "TMPDIR", "GOCACHE", "GOMODCACHE"} {
		all = append(all, os.Getenv(name))
	}
	home, _ := os.UserHomeDir() // there may be none
	cache, _ := os.UserCacheDir()
	all = append(all, cache, filepath.Join(home, ".local/state"), filepath.Join(home, "go/pkg"), filepath.Join(os.Getenv("GOPATH"), "pkg"))
	// Either directory may be the project itself.
	all = append(all, filepath.Join(os.Getenv("XDG_STATE_HOME"), "hrun/history"), filepath.Join(cache, "go-build"))
	for _, prefix := range []string{"hrun-recipes-", "hrun-ship-"} {
		all = append(all, filepath.Join(cache, fmt.Sprint(prefix, os.Geteuid())))
	}
	return e.inWorkspaces(all)
}

// statePlaces returns [Extent.ownPlaces] and the hidden directories in HOME, where any tool may keep state.
func (e *Extent) statePlaces() map[string]bool {
	all := slices.Collect(maps.Keys(e.ownPlaces()))
	home, _ := os.UserHomeDir() // there may be none
	children, _ := os.ReadDir(home)
	for _, child := range children {
		if child.IsDir() && child.Name()[0] == '.' {
			all = append(all, filepath.Join(home, child.Name()))
		}
	}
	return e.inWorkspaces(all)
}

// inWorkspaces returns the paths that are in a workspace, as that spells them. It leaves out those that
// have a part of the project in them.
func (e *Extent) inWorkspaces(all []string) map[string]bool {
	found := map[string]bool{}
	for _, dir := range e.workspaces() {
		for _, path := range all {
			if !filepath.IsAbs(path) {
				continue
			}
			for top, spelled := range map[string]string{dir: path, paths.Real(dir) + "/": paths.Real(path)} {
				rest, _ := filepath.Rel(top, spelled) // both are absolute
				place := filepath.Join(dir, rest)
				hasTop := slices.ContainsFunc(e.Tops, func(top string) bool { return Within(top, place) })
				if filepath.IsLocal(rest) && !hasTop {
					found[place] = true
				}
			}
		}
	}
	return found
}

// isState reports whether a path is in one of the [Extent.statePlaces] of either job, or only leads to some.
// A place does not count if the work names it.
func (t *treeComparison) isState(path string) bool {
	g := t.guard
	if t.state == nil {
		t.state = g.extent.statePlaces()
	}
	for above := path; len(above) > len(t.tree.Path); above = filepath.Dir(above) {
		if t.state[above] || g.planned(above).State {
			return !g.isTracked(path)
		}
	}
	isOther := func(child string) bool { return !g.isClutter(child) && !t.isState(child) }
	for place := range t.state {
		if Within(place, path) && path != t.tree.Path {
			return !g.isTracked(path) && !slices.ContainsFunc(g.childrenOf(path), isOther)
		}
	}
	return false
}

// isOwnState reports whether a path is in one of the [Extent.ownPlaces].
func (t *treeComparison) isOwnState(path string) bool {
	if t.ownState == nil {
		t.ownState = t.guard.extent.ownPlaces()
	}
	return t.ownState[path] || path != filepath.Dir(path) && t.isOwnState(filepath.Dir(path))
}
