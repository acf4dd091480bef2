package file

import (
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/newfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Tree ensures that a directory contains the given files, directories and
// links. It uses one probe for any number of entries, and plans one step per
// difference. Files are replaced as by [Content] and links as by [Link] with
// Force, so either can replace the other. A directory never replaces another
// type, or vice versa: Plan returns a [KindError]. That includes links to
// directories, so the tree cannot lead elsewhere. Path itself may be such a
// link, as for [Directory].
//
// A run creates many new entries together. It cannot do that for a task of your
// own that wraps a tree, which is therefore much slower.
type Tree struct {
	Path    string      // absolute; its parent must exist
	Entries []Entry     // in any order; parent directories may be omitted
	Mode    fs.FileMode // mode of the directory itself; 0 means 0755
	Owner   string      // user:group of all files and directories; empty leaves the owners alone

	// Purge removes everything else in the directory, one step per entry. Links
	// are removed, never followed. Anything mounted in the directory is kept,
	// and fails the task.
	Purge bool

	disposable bool `definition:"-" digest:"-"` // see filetree.Disposable
}

var (
	_ tasks.Task    = Tree{}
	_ tasks.Sampler = Tree{}
)

func (t Tree) root() Directory { return Directory{Path: t.Path, Mode: t.Mode, Owner: t.Owner} }

// Validate rejects an invalid path, mode or owner, duplicate entries, entries
// whose parent is not a directory, and Purge on a system directory.
func (t Tree) Validate() error {
	if err := t.root().Validate(); err != nil {
		return err
	}
	if t.Mode == KeepMode || chownArg(t.Owner) != t.Owner {
		return errors.New("a tree cannot keep its mode, or a part of its owner")
	}
	if t.Purge && system(t.Path) {
		return fmt.Errorf("refusing to purge system path %s", t.Path)
	}
	_, err := complete(t.Entries)
	return err
}

func (t Tree) String() string { return "tree " + t.Path }

// Plan compares every entry as [Content], [Directory] and [Link] do.
func (t Tree) Plan(got string) (tasks.Change, error) { return t.planAll(got, false) }

func (t Tree) planAll(got string, inBatches bool) (c tasks.Change, err error) {
	if err := t.Validate(); err != nil {
		return c, err
	}
	root, err := parse(t.Path, got)
	if err != nil {
		return c, err
	}
	if root.at != t.Path {
		t.Path = root.at
		if err := t.Validate(); err != nil {
			return c, err
		}
	}
	if c, err = t.root().make(root, usualUmask); err != nil {
		return tasks.Change{}, err
	}
	was, err := readTree(t.Path, root)
	if err != nil {
		return tasks.Change{}, err
	}
	entries, err := complete(t.Entries)
	if err != nil {
		return tasks.Change{}, err
	}
	var batched map[string]sh.Script
	if inBatches {
		batched = t.batchScripts(was.missing(entries))
	}
	for _, e := range entries {
		steps, err := t.plan(e, was.of(e))
		if err != nil {
			return tasks.Change{}, err
		}
		if do, ok := batched[e.Name]; ok {
			steps.Steps[0].Do = do
		}
		if _, name := warning.Split(steps.Warning); name == warning.DefaultMode || c.Warning == "" {
			c.Warning = warning.Join(c.Warning, steps.Warning)
		}
		name := named(e.Name)
		if e.kind() == "directory" {
			name += "/"
		}
		for _, s := range steps.Steps {
			s.Field = named(e.Name) + " " + s.Field
			s.Summary.Planned, s.Summary.Done = newfile.Named(s.Summary.Planned, name), newfile.Named(s.Summary.Done, name)
			c.Steps = append(c.Steps, s)
		}
	}
	if t.Purge {
		c.Steps = append(c.Steps, t.purge(was.others(entries))...)
	}
	return c, root.nobody
}

func (t Tree) plan(e Entry, was state) (tasks.Change, error) {
	p := path.Join(t.Path, e.Name)
	switch e.kind() {
	case "directory":
		return Directory{Path: p, Mode: e.Mode &^ fs.ModeType, Owner: t.Owner}.make(was, usualUmask)
	case "link":
		return Link{Path: p, Target: e.Target, Force: true}.point(was)
	}
	return body{path: p, source: Source{Text: e.Body}, mode: e.Mode, owner: t.Owner}.orMode(e.permissions()).replace(was)
}

// Sample simulates a directory that does not exist yet.
func (t Tree) Sample() (before, after string) {
	entries, err := complete(t.Entries)
	if err != nil {
		return "absent\n", "absent\n"
	}
	return "absent\n", printTree(t, entries)
}
