package converge

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/localfile"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A new build cannot renew a directory that the program has read before the run.
//
// Invariant: a tree with its entries fails if the run has changed one of them. An earlier change
// only gets a warning, since a program may keep several versions of a directory.

// earlyTree is such a directory, and the names that one task has of it.
type earlyTree struct {
	*localfile.Tree
	names map[string]bool
}

func treeOf(t tasks.Task) (file.Tree, bool) {
	switch t := innermost(t).(type) {
	case recipes.Delegated:
		return treeOf(t.Task)
	case *file.Tree:
		return *t, true
	case file.Tree:
		return t, true
	}
	return file.Tree{}, false
}

func (f *Fleet) earlyTrees(t tasks.Task) (all []earlyTree) {
	tree, _ := treeOf(t)
	for _, e := range tree.Entries {
		from := localfile.TreeOf(e)
		if from == nil || !from.ReadAt.Before(f.origins.started) {
			continue
		}
		i := slices.IndexFunc(all, func(known earlyTree) bool { return known.Tree == from })
		if i < 0 {
			i = len(all)
			all = append(all, earlyTree{from, map[string]bool{}})
		}
		all[i].names[e.Name] = true
	}
	return all
}

// outdated returns the names that differ in a later listing. If the task has only some of the entries, only
// those count. An empty listing has no differences, since a program may remove its temporary files.
func (t earlyTree) outdated(later localfile.Listing) []string {
	if len(later) == 0 {
		return nil
	}
	whole := len(t.names) >= len(t.Entries)
	return slices.DeleteFunc(t.Entries.Differing(later), func(name string) bool { return !whole && !t.names[name] })
}

// noteEarlyTrees keeps the task's directories as the run has found them.
func (f *Fleet) noteEarlyTrees(task tasks.Task) {
	if f.local.count.Load() > 0 {
		return
	}
	for _, t := range f.earlyTrees(task) {
		found, known := f.origins.trees[t.Tree]
		if !known {
			found = t.List()
			set(&f.origins.trees, t.Tree, found)
		}
		if names := t.outdated(found); len(names) > 0 {
			f.cfg.Events.Warn(warning.LocalFile.Labelf("%s has changed since the program read it, and %s sends the old entries; read the directory in Build",
				filepath.Join(t.Path, names[0]), task))
		}
	}
}

// staleTreeError says that the run has changed a directory of the task, or is nil.
func (f *Fleet) staleTreeError(task tasks.Task) error {
	if f.cfg.Check || f.local.count.Load() == 0 {
		return nil
	}
	f.warnOfEmptyTree(task)
	for _, t := range f.earlyTrees(task) {
		found, known := f.origins.trees[t.Tree]
		now := f.origins.latest.of(t.Tree, f.local.count.Load())
		for _, name := range t.outdated(now) {
			if !known || !found.Agrees(now, name) {
				return &tasks.FinalError{Err: fmt.Errorf("the task is out of date: %s has changed since the program read it; "+
					"read the directory in Build, after the stage that makes it; to send the old entries, read them from a copy", filepath.Join(t.Path, name))}
			}
		}
	}
	return nil
}

// warnOfEmptyTree stands in for the comparison, since only entries know their directory. file.Entries
// returns nil for an empty one.
func (f *Fleet) warnOfEmptyTree(task tasks.Task) {
	tree, is := treeOf(task)
	if is && tree.Entries == nil && f.local.byScript.Load() {
		f.cfg.Events.Warn(warning.LocalFile.Labelf("%s has no entries; if the run makes them, read the directory in Build, after the stage that does so", task))
	}
}

// listings reads a directory only once after each change of the control node, however many hosts ask.
type listings struct {
	mu      sync.Mutex
	changes int64
	byTree  map[*localfile.Tree]localfile.Listing
}

func (l *listings) of(t *localfile.Tree, changes int64) localfile.Listing {
	l.mu.Lock()
	defer l.mu.Unlock()
	if changes > l.changes {
		l.changes = changes
		clear(l.byTree)
	}
	if l.byTree[t] == nil {
		set(&l.byTree, t, t.List())
	}
	return l.byTree[t]
}
