package undo

import (
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/undo/restore"
)

// target is what becomes of one path.
type target = restore.Target

// secretPaths returns the paths to which any run has written a secret. Another undo marks all that it does not
// show, and so proves nothing.
func secretPaths(record *hostrecord.Record, undone string) map[string]bool {
	secret := map[string]bool{}
	for _, log := range record.Logs {
		for _, c := range log.Changes {
			for _, e := range c.Entries {
				secret[e.Path] = secret[e.Path] || c.Sensitive && (log.Undoes == "" || log.ID == undone)
			}
		}
	}
	return secret
}

// pathTasks returns the tasks that restore the paths, in order. The run knew its secrets and this one does not, so content
// is only shown as far as the run's own diff had it: of a file that it has replaced, without secrets, and that anyone may read.
func (w work) pathTasks() (all []restore.Path) {
	isPublic := func(s hostrecord.State) bool { return s.Type == hostrecord.File && s.Mode&0o004 != 0 }
	secret := secretPaths(w.record, w.log.ID)
	var targets []*target
	for i := range w.Paths {
		targets = append(targets, &w.Paths[i])
	}
	for _, t := range arrange(targets) {
		task := t.Task
		task.Show = !task.KeepsContent && !secret[task.Path] && !t.Forced && isPublic(task.To) && isPublic(task.From)
		all = append(all, task)
	}
	return all
}

// arrange returns the targets in the reverse order of the run, as far as directories allow: one is
// created before its entries, and removed after them.
func arrange(all []*target) (ordered []*target) {
	slices.SortStableFunc(all, func(a, b *target) int { return b.Position - a.Position })
	f := newFamily(all)
	placed := map[*target]bool{}
	var place func(t *target)
	place = func(t *target) {
		if placed[t] {
			return
		}
		placed[t] = true
		if parent := f.parent(t); parent != nil && becomesDirectory(parent.Task) {
			place(parent)
		}
		if stopsBeingDirectory(t.Task) {
			for _, child := range f.children[t.Task.Path] {
				place(child)
			}
		}
		ordered = append(ordered, t)
	}
	for _, t := range all {
		place(t)
	}
	return ordered
}

func becomesDirectory(p restore.Path) bool {
	return p.To.Type == hostrecord.Directory && p.From.Type != hostrecord.Directory
}

func stopsBeingDirectory(p restore.Path) bool {
	return p.To.Type != hostrecord.Directory && p.From.Type == hostrecord.Directory
}

// family finds the directory of a target, and its entries.
type family struct {
	byPath   map[string]*target
	children map[string][]*target
}

func newFamily(all []*target) family {
	f := family{byPath: map[string]*target{}, children: map[string][]*target{}}
	for _, t := range all {
		f.byPath[t.Task.Path] = t
		f.children[path.Dir(t.Task.Path)] = append(f.children[path.Dir(t.Task.Path)], t)
	}
	return f
}

// parent returns nil if the run has not changed the directory.
func (f family) parent(t *target) *target { return f.byPath[path.Dir(t.Task.Path)] }
