package undo

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/restore"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// target is all that a run has done to one path.
type target struct {
	path         string
	before, left hostrecord.State // left is unknown if the run was interrupted
	copy         string
	lost         string // why there is no copy of a file
	inode        uint64 // from before; 0 if unknown
	links        int    // likewise
	first, last  int    // the positions of its entries in the log

	planned     []string // the digests that changes were to write
	interrupted bool     // its last change may have ended after the log's last line
	sensitive   bool
	unlisted    bool // it has no entry, and was found in a tree whose change was interrupted

	now     restore.Found
	verdict verdict
	why     string // it is kept or refused
	edited  bool   // something other than the run has changed it
}

// targets returns the paths of a run whose earlier state is known.
func targets(log *hostrecord.Log) (all []*target) {
	byPath := map[string]*target{}
	position := 0
	for _, c := range log.Changes {
		for _, e := range c.Entries {
			position++
			t := byPath[e.Path]
			if t == nil {
				t = &target{path: e.Path, before: e.Before, copy: e.Copy, lost: e.Lost, inode: e.Inode, links: e.Links, first: position}
				byPath[e.Path] = t
				all = append(all, t)
			}
			t.left = e.After
			t.last = position
			t.interrupted = c.Outcome == hostrecord.Started
			t.sensitive = t.sensitive || c.Sensitive
			t.planned = append(t.planned, e.Planned)
		}
	}
	return slices.DeleteFunc(all, func(t *target) bool { return !t.before.Known() })
}

// inheritSecrecy marks the paths to which any run has written a secret. An undo marks all that it does not show, and so proves nothing.
func inheritSecrecy(all []*target, logs []hostrecord.Log) {
	byPath := newFamily(all).byPath
	for _, log := range logs {
		for _, c := range log.Changes {
			for _, e := range c.Entries {
				if t := byPath[e.Path]; t != nil && c.Sensitive && log.Undoes == "" {
					t.sensitive = true
				}
			}
		}
	}
}

// unfinishedTrees returns the trees in which a run may have created paths without recording them.
func unfinishedTrees(log *hostrecord.Log) (trees []string) {
	for _, c := range log.Changes {
		for _, e := range c.Entries {
			if e.Tree && !e.After.Known() && !slices.Contains(trees, e.Path) {
				trees = append(trees, e.Path)
			}
		}
	}
	return trees
}

// listTrees prints the paths in some trees, each ended by a NUL. It leaves out staging directories.
func listTrees(trees []string) (script sh.Script) {
	for _, tree := range trees {
		script += `if (cd -P ` + sh.Word(tree) + ` && [ "$PWD" = ` + sh.Word(tree) + ` ]) 2>/dev/null; then
	` + sh.Cmd("find", tree, "-xdev", "-name", ".hrun.[0-9]*.??????", "-prune", "-o", "-print0") + ` || exit
fi
`
	}
	return script
}

// unlisted returns a target for each of the printed paths that was not there when its tree was recorded.
func unlisted(log *hostrecord.Log, printed string) (all []*target) {
	interrupted := slices.ContainsFunc(log.Changes, func(c hostrecord.Change) bool { return c.Outcome == hostrecord.Started })
	names := strings.Split(printed, "\x00")
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if path.IsAbs(name) && !log.Lists(name) {
			all = append(all, &target{
				path: name, before: hostrecord.State{Type: hostrecord.Absent}, interrupted: interrupted, sensitive: true, unlisted: true,
			})
		}
	}
	return all
}

// task returns the task that restores the path. The run knew its secrets and this one does not, so content is
// only shown as far as the run's own diff had it: of a file that it has replaced, without secrets, and that anyone may read.
func (t *target) task() restore.Path {
	isPublic := func(s hostrecord.State) bool { return s.Type == hostrecord.File && s.Mode&0o004 != 0 }
	return restore.Path{
		Path: t.path, From: t.now.State, To: t.before, Copy: t.copy, Detach: t.linkedSince(),
		Show: !t.sensitive && !t.edited && !t.rewritten() && isPublic(t.before) && isPublic(t.now.State),
	}
}

// rewritten reports whether the file has another content than the run last planned for it, as after a command.
func (t *target) rewritten() bool {
	for _, digest := range slices.Backward(t.planned) {
		if digest != "" {
			return digest != t.now.Digest
		}
	}
	return false
}

// linkedSince reports whether the path has become a hard link to another file, which must keep its attributes.
func (t *target) linkedSince() bool {
	isFile := t.before.Type == hostrecord.File && t.now.Type == hostrecord.File
	return isFile && t.now.Links > 1 && t.inode != t.now.Inode && t.copy != "" && !t.now.NoCopy && !t.now.Same(t.before)
}

// replaced reports whether restoring the path takes more than a change of its owner and mode.
func (t *target) replaced() bool { return !restore.SameContent(t.now.State, t.before) }

// arrange returns the targets in the reverse order of the run, as far as directories allow: one is
// created before its entries, and removed after them.
func arrange(all []*target) (ordered []*target) {
	slices.SortStableFunc(all, func(a, b *target) int { return b.last - a.last })
	f := newFamily(all)
	placed := map[*target]bool{}
	var place func(t *target)
	place = func(t *target) {
		if placed[t] {
			return
		}
		placed[t] = true
		if parent := f.parent(t); parent != nil && parent.becomesDirectory() {
			place(parent)
		}
		if t.stopsBeingDirectory() {
			for _, child := range f.children[t.path] {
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

func (t *target) becomesDirectory() bool {
	return t.before.Type == hostrecord.Directory && t.now.Type != hostrecord.Directory
}

func (t *target) stopsBeingDirectory() bool {
	return t.before.Type != hostrecord.Directory && t.now.Type == hostrecord.Directory
}

// family finds the directory of a target, and its entries.
type family struct {
	byPath   map[string]*target
	children map[string][]*target
}

func newFamily(all []*target) family {
	f := family{byPath: map[string]*target{}, children: map[string][]*target{}}
	for _, t := range all {
		f.byPath[t.path] = t
		f.children[path.Dir(t.path)] = append(f.children[path.Dir(t.path)], t)
	}
	return f
}

// parent returns nil if the run has not changed the directory.
func (f family) parent(t *target) *target { return f.byPath[path.Dir(t.path)] }
