package planinput

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
)

// Aspect is what a run learns about a path.
type Aspect int

// Each aspect includes whether the path exists, and its type.
const (
	// Search is for a search that goes on to read what it finds. Unlike the others, it passes for a file
	// that the plan knows nothing about.
	Search Aspect = iota

	Existence
	Content
	Mode
	Target // of a link
)

// File admits an aspect of an absolute path.
func (g *Guard) File(by Reader, path string, what Aspect) error {
	how := g.compare(path, what)
	if how == "" {
		return nil
	}
	switch {
	case !g.isOwnWork(path, what):
		return g.admit(by, Difference{Input: File + g.Moved.shown(path), How: how, lookedUp: by.Lookup})
	case what == Content:
		return g.admitSourcesOf(by, path)
	}
	return nil
}

// isOwnWork reports whether the run has made an aspect of a path what it is.
func (g *Guard) isOwnWork(path string, what Aspect) bool {
	if !g.writes.include(path) {
		return false
	}
	return what != Content || g.beforeEdit(path) != changed && !g.writes.onlyAttributes(path)
}

// beforeEdit returns how a file differed from the plan before the run edited it, or "".
func (g *Guard) beforeEdit(path string) string {
	stored, _ := g.editedBefore.Load(path)
	how, _ := stored.(string)
	return how
}

// compare returns how a path differs from the snapshot, or "".
func (g *Guard) compare(path string, what Aspect) (how string) {
	if isKernelState(path) {
		return ""
	}
	now, exists := describe(path)
	if what == Content && now.Mode.IsRegular() && exists {
		now.Sum = g.sum(path)
	}
	for _, earlier := range g.Moved.paths(path) {
		then, existed, known := g.Snapshot.lookUp(earlier)
		switch {
		case !known:
		case !exists && existed:
			return removed
		case !exists:
			return ""
		case existed && then.differs(now, what) == "":
			return ""
		case how == "" && existed:
			how = then.differs(now, what)
		case how == "":
			how = added
		}
	}
	switch {
	case how != "" || !exists || what == Search:
		return how
	case what == Mode:
		return Unpinned
	case now.Mode.IsDir():
		return ""
	case g.matched[path] == "":
		return Unpinned
	case g.matched[path] != g.sum(path): // the plan has it at another path, as in another home
		return changed
	}
	return ""
}

func (e entry) differs(now entry, what Aspect) string {
	switch {
	case e.Mode.Type() != now.Mode.Type(), what == Target && e.Link != now.Link:
		return changed
	case what == Mode && e.Mode != now.Mode:
		return "has another mode"
	case what != Content || e.Sum == now.Sum:
		return ""
	case e.Sum == "":
		return Unpinned
	}
	return changed
}

// Names returns the sorted names that a directory had for the plan, as far as they are known.
func (g *Guard) Names(dir string) []string {
	g.listing.Do(func() {
		for path := range g.Snapshot.Files {
			set(&g.children, filepath.Dir(path), append(g.children[filepath.Dir(path)], filepath.Base(path)))
		}
	})
	for _, earlier := range g.Moved.paths(dir) {
		if _, _, known := g.Snapshot.lookUp(earlier); known {
			return slices.Sorted(slices.Values(g.children[earlier]))
		}
	}
	return nil
}

// summed is the sum of a file, and the file as it was then.
type summed struct {
	stamp filestamp.Stamp
	sum   string
}

// sum reads a file once for all hosts, unless it changes.
func (g *Guard) sum(path string) string {
	if known, ok := g.sums.Load(path); ok && known.(summed).stamp.Current() {
		return known.(summed).sum
	}
	stamp := filestamp.Take(path)
	sum := shortened(sumOf(path))
	g.sums.Store(path, summed{stamp, sum})
	return sum
}
