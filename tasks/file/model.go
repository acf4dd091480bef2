package file

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// model is the [effect.Model] of every task in this package.
type model struct {
	view

	// change makes the task's change to f, the file that the view finds.
	change func(f effect.File, s effect.State) error
}

// Apply implements [effect.Model].
func (m model) Apply(got string, s effect.State) error {
	f, err := m.target(got, s)
	if err != nil {
		return err
	}
	return m.change(f, s)
}

func (m model) effects() tasks.Effects {
	return effect.WithModel(tasks.Effects{Reads: m.reads(), Alters: m.subject()}, m)
}

// The mode bits that the kernel treats specially.
const (
	setUID       = 0o4000
	setGID       = 0o2000
	sticky       = 0o1000
	groupExecute = 0o010
)

// bits returns the mode as stat(2) has it.
func bits(m fs.FileMode) uint32 {
	n, _ := strconv.ParseUint(octal(m), 8, 32)
	return uint32(n)
}

func attributes(mode uint32, owner string) effect.Attributes {
	user, group, _ := strings.Cut(chownArg(owner), ":")
	return effect.Attributes{Mode: mode, Owner: user, Group: group}
}

// write replaces f with a regular file. Without an owner, that keeps the old one.
func write(f effect.File, c effect.Content, mode uint32, owner string, s effect.State) error {
	if f.Type == effect.Directory || f.Type == effect.Special || parentless(f) {
		return effect.ErrUnpredictable
	}
	a := attributes(mode, owner)
	if f.Type == effect.Regular {
		a.Owner, a.Group = cmp.Or(a.Owner, f.User), cmp.Or(a.Group, f.Group)
	}
	return s.Write(f.Path, c, a)
}

// parentless reports whether nothing can be created in the place of f.
func parentless(f effect.File) bool { return f.Orphan || f.Blocked }

func (b body) change(f effect.File, s effect.State) error {
	if b.ifAbsent && (f.Type == effect.Regular || f.Type == effect.Link) {
		return nil
	}
	if f.Type == effect.Regular {
		b = b.over(stateOf(f))
		old, err := s.Content(f)
		if err != nil {
			return err
		}
		if old.SHA256 == b.source.digest() {
			return s.Set(f.Path, attributes(bits(b.mode), b.owner))
		}
		if err := b.backUp(f, s); err != nil {
			return err
		}
	}
	if text, known := b.source.text(); known {
		return write(f, effect.Text(text), bits(b.mode), b.owner, s)
	}
	if u := b.source.upload(); u != nil {
		return write(f, effect.Content{Size: u.Size, SHA256: u.SHA256}, bits(b.mode), b.owner, s)
	}
	return effect.ErrUnpredictable // the size of a download is not known
}

// edited makes the change that plan, the Plan of a task that is built on [Text], makes of f.
func (x Text) edited(f effect.File, s effect.State, plan func(got string) (tasks.Change, error)) error {
	got, err := view{path: f.Path, more: printText}.print("", s)
	if err != nil {
		return err
	}
	c, err := plan(got)
	switch {
	case err != nil:
		return effect.ErrUnpredictable
	case c.Empty():
		return nil
	case f.Type == effect.Absent:
		f.Mode = 0o644
	}
	if err := (body{mode: fs.FileMode(f.Mode).Perm(), backup: x.Backup}).backUp(f, s); err != nil {
		return err
	}
	return write(f, effect.Text(c.Steps[0].Want), f.Mode, "", s)
}

func (d Directory) change(f effect.File, umask fs.FileMode, s effect.State) error {
	b := d.body().under(umask, 0o777)
	switch {
	case f.Type == effect.Directory:
		return s.Set(f.Path, attributes(bits(b.over(stateOf(f)).mode), d.Owner))
	case f.Type != effect.Absent || f.Blocked || f.Orphan && !d.makesParents():
		return effect.ErrUnpredictable
	case f.Orphan:
		parents := b
		if !d.ParentsAlike {
			parents = body{mode: 0o755, keepsMode: true}
		}
		if err := parents.makeParent(path.Dir(d.Path), s); err != nil {
			return err
		}
	}
	return b.mkdir(f.Path, s)
}

// mkdir creates a directory with the mode and owner. If the mode is left to the kernel, the
// directory inherits the set-group-ID bit.
func (b body) mkdir(dir string, s effect.State) error {
	a := attributes(bits(b.mode), b.owner)
	if b.keepsMode {
		above, err := s.Stat(path.Dir(dir))
		if err != nil {
			return err
		}
		a.Mode |= above.Mode & setGID
	}
	return s.Mkdir(dir, a)
}

// makeParent does what mkdir -p does to a missing directory.
func (b body) makeParent(dir string, s effect.State) error {
	f, err := s.Lstat(dir)
	switch {
	case err != nil:
		return err
	case f.Type != effect.Absent:
		return effect.ErrUnpredictable // a link that leads nowhere
	case f.Orphan:
		if err := b.makeParent(path.Dir(dir), s); err != nil {
			return err
		}
	}
	return b.mkdir(f.Path, s)
}

func (a Absent) change(f effect.File, s effect.State) error {
	if f.Type == effect.Absent {
		return nil
	}
	return s.Remove(f.Path)
}

func (l Link) change(f effect.File, s effect.State) error {
	switch {
	case f.Type == effect.Link && f.Target == l.Target:
		return nil
	case f.Type == effect.Link, f.Type == effect.Absent && !parentless(f), f.Type == effect.Regular && l.Force:
		return s.Symlink(f.Path, l.Target, effect.Attributes{})
	}
	return effect.ErrUnpredictable
}

func (a Attributes) change(f effect.File, s effect.State) error {
	if f.Type != effect.Regular && f.Type != effect.Directory {
		return effect.ErrUnpredictable
	}
	if a.Recursive && f.Type == effect.Directory {
		below, err := s.Below(f.Path)
		if err != nil {
			return err
		}
		for _, entry := range below {
			if err := s.Set(entry.Path, attributes(a.modeOnceOwned(entry), a.Owner)); err != nil {
				return err
			}
		}
	}
	if a.Mode&^KeepMode == 0 {
		return s.Set(f.Path, attributes(a.modeOnceOwned(f), a.Owner))
	}
	return s.Set(f.Path, attributes(bits(a.Mode), a.Owner))
}

// modeOnceOwned returns the mode that chown(2) leaves.
func (a Attributes) modeOnceOwned(f effect.File) uint32 {
	return uint32(stateOf(f).modeOnceOwned(a.Owner))
}

func (t Tree) change(root effect.File, s effect.State) error {
	entries, err := complete(t.Entries)
	if err != nil {
		return effect.ErrUnpredictable
	}
	if err := t.root().change(root, usualUmask, s); err != nil {
		return err
	}
	for _, e := range entries {
		f, err := s.Lstat(path.Join(root.Path, e.Name))
		if err != nil {
			return err
		}
		switch e.kind() {
		case "directory":
			err = Directory{Mode: e.permissions(), Owner: t.Owner}.change(f, usualUmask, s)
		case "link":
			err = Link{Target: e.Target, Force: true}.change(f, s)
		default:
			err = body{source: Source{Text: e.Body}, mode: e.permissions(), owner: t.Owner}.change(f, s)
		}
		if err != nil {
			return err
		}
	}
	if !t.Purge {
		return nil
	}
	return removeOthers(root.Path, entries, s)
}

// removeOthers removes all below a directory that is not among the entries.
func removeOthers(dir string, entries []Entry, s effect.State) error {
	below, err := s.Below(dir)
	if err != nil {
		return err
	}
	kept := func(p string) bool {
		_, found := slices.BinarySearchFunc(entries, strings.TrimPrefix(p, dir+"/"), func(e Entry, name string) int {
			return cmp.Compare(e.Name, name)
		})
		return found || p == dir
	}
	for _, f := range below {
		if kept(f.Path) || !kept(path.Dir(f.Path)) {
			continue
		}
		if err := s.Remove(f.Path); err != nil {
			return err
		}
	}
	return nil
}
