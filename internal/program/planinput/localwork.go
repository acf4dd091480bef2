package planinput

import (
	"os"
	"path/filepath"
	"slices"
)

// A task on the control node reads files by itself, and what it writes counts as the run's own work. So
// the guard compares what such a task names before it runs. A program such as make names nothing, so the
// whole project is compared before it starts, and more strictly once the run uses a file that it may have built.

// LocalWork is what a task or a lookup does to the files of the control node. The paths are absolute, and
// each stands for all that is below it.
type LocalWork struct {
	Reads    []string
	Partial  []Tree   // it reads them, except for some files
	Mentions []string // it passes them to a program that is not known
	Nearby   []string // what it reads by a path that starts in the directory of the playbook
	Edits    []string // it changes them, and keeps some of their content
	Writes   []string // it creates, replaces or removes them
	Opaque   bool     // it may read and write any file
	Programs []Program
}

// Tree is a path, and what is below it.
type Tree struct {
	Path     string
	Excludes func(path string, isDir bool) bool // may be nil
	Filtered bool                               // the work may leave out more, by rules that hrun cannot follow
}

// Local admits work before it starts. Only the files in or near the project count.
func (g *Guard) Local(by Reader, w LocalWork) error {
	by.Lookup = false // the flows know only the files that lookups read by themselves
	trees := slices.Clone(w.Partial)
	for _, path := range slices.Concat(w.Reads, w.Mentions) {
		trees = append(trees, Tree{Path: path})
	}
	isNearby := map[string]bool{}
	for _, path := range w.Nearby {
		isNearby[path] = true
	}
	for i, tree := range trees {
		path := tree.Path
		if _, exists := describe(path); !exists { // the work creates it, or fails
			continue
		}
		isRead := i < len(w.Partial)+len(w.Reads)
		t := treeComparison{guard: g, by: by, tree: tree, use: mentioned, nearby: isNearby[path]}
		if isRead {
			t.use = read
		}
		if isRead && g.isTop(path) {
			t.why = ", and a task on the control node reads it with the rest of the project"
		}
		if err := t.admit(path); err != nil {
			return err
		}
		if isRead && (t.built || g.writes.include(path)) {
			if err := g.admitSourcesOf(by, path); err != nil {
				return err
			}
		}
	}
	if err := g.admitPrograms(by, w.Programs, false); err != nil {
		return err
	}
	for _, path := range w.Edits {
		if how := g.compare(path, Content); how != "" && how != removed && !g.isOwnWork(path, Content) {
			g.editedBefore.Store(path, how)
		}
	}
	if w.Opaque {
		g.mayHaveBuilt.Store(true)
		g.accounted.Clear()
	} else if !by.Ahead {
		for _, path := range w.Writes {
			g.accounted.Store(path, true)
		}
	}
	return nil
}

// admitSourcesOf precedes the use of a path that the run has written.
func (g *Guard) admitSourcesOf(by Reader, path string) error {
	_, accounted := g.accounted.Load(path)
	now, _ := describe(path)
	if !g.mayHaveBuilt.Load() || accounted && now.Mode.IsRegular() {
		return nil
	}
	if err := g.Local(by, LocalWork{Mentions: g.extent.Tops}); err != nil {
		return err
	}
	g.mayHaveBuilt.Store(false)
	return nil
}

func (g *Guard) isTop(dir string) bool { return slices.Contains(g.extent.Tops, dir) }

// use is how sure it is that work reads a tree.
type use int

const (
	read      use = iota
	mentioned     // see [LocalWork.Mentions]
	unknown       // see [Program]
)

// treeComparison compares a path, and all that is below it, with the snapshot.
type treeComparison struct {
	guard  *Guard
	by     Reader
	tree   Tree
	use    use
	why    string // follows a difference in a message; may be empty
	nearby bool   // see [LocalWork.Nearby]

	built    bool            // it has found a file that the run has written
	state    map[string]bool // see [Extent.statePlaces]; nil until a file differs
	ownState map[string]bool // likewise, for [Extent.ownPlaces]
}

func (t *treeComparison) admit(path string) error {
	g := t.guard
	then := g.planned(path)
	if t.excludes(path, then) || t.use != read && path != t.tree.Path && g.isClutter(path) {
		return nil
	}
	how := g.compare(path, Content)
	switch {
	case how == "" && (then.Listed || !isDirectory(path)):
	case how == "" || how == Unpinned:
		t.warnOfUnpinned(path, then)
	case g.isOwnWork(path, Content):
		t.built = true
		if t.use == read && g.beforeEdit(path) == added {
			t.warnOf(path, added+" since the plan was made")
		}
	default:
		return t.admitDifference(path, then, how)
	}
	if !then.Listed || how != "" {
		return nil
	}
	for _, child := range g.childrenOf(path) {
		if err := t.admit(child); err != nil {
			return err
		}
	}
	return nil
}

// childrenOf returns the paths that a directory has, or had for the plan, without bookkeeping.
func (g *Guard) childrenOf(dir string) (all []string) {
	names := g.Names(dir)
	children, _ := os.ReadDir(dir) // the work cannot read them either
	for _, child := range children {
		names = append(names, child.Name())
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if !isBookkeeping(name) {
			all = append(all, filepath.Join(dir, name))
		}
	}
	return all
}

func (t *treeComparison) admitDifference(path string, then entry, how string) error {
	switch t.judge(path, then, how) {
	case refuse:
		return t.guard.admit(t.by, Difference{Input: File + t.guard.Moved.shown(path), How: how + t.why})
	case warn:
		t.warnOf(path, how+" since the plan was made")
	}
	return nil
}

// warnOfUnpinned is for a path whose content the snapshot lacks, so that an edit would go unnoticed.
func (t *treeComparison) warnOfUnpinned(path string, then entry) {
	g := t.guard
	isOutside := then == entry{} && !t.nearby && !g.extent.isInProject(path)
	var mayBeShipped bool
	switch {
	case isOutside, isKernelState(path):
	case t.use == read:
		mayBeShipped = true
	case t.use == mentioned && path == t.tree.Path && !isDirectory(path):
		mayBeShipped = g.Snapshot.AllEnv // without a key, [Guard.noteSurvey] warns
	case then == entry{}, then.Link != "", isJobOutput(path):
	case g.isInGit(path):
		mayBeShipped = g.isTracked(path)
	default:
		mayBeShipped = t.use == unknown && (path == t.tree.Path || !isForeign(path, true))
	}
	if mayBeShipped && t.hasUnreviewed(path) {
		t.warnOf(path, Unpinned)
	}
}

// hasUnreviewed reports whether the work finds a file at or below an unpinned path that hrun has not written.
func (t *treeComparison) hasUnreviewed(path string) bool {
	g := t.guard
	switch {
	case t.excludes(path, entry{}), t.isState(path) && (t.use != read || t.isOwnState(path)):
		return false
	case isDirectory(path):
		return !isLoop(path) && slices.ContainsFunc(g.childrenOf(path), t.hasUnreviewed)
	}
	isWritten := g.isOwnWork(path, Content) && g.beforeEdit(path) == ""
	return !isWritten && !IsPlan(path) && !isOwnOutput(path)
}

func isDirectory(path string) bool {
	e, _ := describe(path)
	return e.Mode.IsDir()
}

func (t *treeComparison) excludes(path string, then entry) bool {
	if t.tree.Excludes == nil {
		return false
	}
	e, exists := describe(path)
	if !exists {
		e = then
	}
	return t.tree.Excludes(path, e.Mode.IsDir() && e.Link == "")
}

// mostWarnings keeps the output of a build from filling the screen.
const mostWarnings = 10

// warnOf names a difference that the run goes on with, once.
func (t *treeComparison) warnOf(path, how string) {
	g := t.guard
	if t.by.Ahead || g.Warn == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.warned[path] {
		return
	}
	set(&g.warned, path, true)
	if len(g.warned) <= mostWarnings {
		g.Warn(File + g.Moved.shown(path) + " " + how + t.why)
	} else if len(g.warned) == mostWarnings+1 {
		g.Warn("more files that tasks may read on the control node differ from the plan, or are not pinned by it")
	}
}

// planned returns what the snapshot has for a path, or the zero entry.
func (g *Guard) planned(path string) entry {
	for _, earlier := range g.Moved.paths(path) {
		if then, existed := g.Snapshot.Files[earlier]; existed {
			return then
		}
	}
	return entry{}
}
