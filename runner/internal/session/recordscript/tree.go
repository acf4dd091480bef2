package recordscript

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
)

// A treeModel is the [effect.Model] of a task that may write several entries of one directory.
type treeModel interface {
	Top(got string) (dir string, isNew bool)
	Digests() map[string]string                           // of all entries, by relative name
	Compare(got string) (inSync, missing map[string]bool) // by absolute path
}

// addTree adds what the model of a task knows about its directory, if it has one.
func (w *Work) addTree(p Plan) {
	model, _ := effect.ModelOf(p.Effects)
	if m, is := model.(treeModel); is {
		w.narrowPaths(m, p.Got)
		w.addEntries(m)
	}
}

// narrowPaths limits the host's work for a task that declares each of its entries. An entry that stays as it is
// needs no copy. A new directory is recorded as a tree, which costs much less than its single paths. If an old one
// gets more new entries than a tree may have, those are left out, so that what is replaced is still recorded.
func (w *Work) narrowPaths(m treeModel, got string) {
	top, isNew := m.Top(got)
	if !slices.Contains(w.Paths, top) { // it is a tree already, or cannot be recorded
		return
	}
	inSync, missing := m.Compare(got)
	w.Paths = slices.DeleteFunc(w.Paths, func(name string) bool { return inSync[name] })
	switch {
	case isNew:
		w.Paths = slices.DeleteFunc(w.Paths, func(name string) bool { return name == top || missing[name] })
		w.Trees = append(w.Trees, top)
		w.members = slices.AppendSeq([]string{}, maps.Keys(missing)) // not nil, since another program may write there too
		slices.Sort(w.members)
	case len(missing) > maxTreePaths:
		w.Paths = slices.DeleteFunc(w.Paths, func(name string) bool { return missing[name] })
		w.Irreversible = cmp.Or(w.Irreversible, hostrecord.UnknownFiles)
	}
}

// addEntries notes what a change writes in a directory, so that an undo knows that even if the run is killed.
func (w *Work) addEntries(m treeModel) {
	digests := m.Digests()
	if len(digests) == 0 || len(digests) > maxTreePaths {
		return
	}
	w.entries = slices.Sorted(maps.Keys(digests))
	w.Planned = "any " + strings.Join(slices.Compact(slices.Sorted(maps.Values(digests))), " ")
}
