package forecast

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

var _ effect.State = (*View)(nil)

// Lstat implements [effect.State].
func (v *View) Lstat(name string) (effect.File, error) {
	at, err := v.find(name, false)
	return at.File, err
}

// Stat implements [effect.State].
func (v *View) Stat(name string) (effect.File, error) {
	at, err := v.find(name, true)
	return at.File, err
}

// InPrivateDirectory reports whether only its owner may enter the directory that has a file.
func (v *View) InPrivateDirectory(name string) bool {
	dir, err := v.Stat(path.Dir(name))
	return err == nil && dir.Type == effect.Directory && dir.Mode&0o011 == 0
}

// Content implements [effect.State].
func (v *View) Content(f effect.File) (effect.Content, error) {
	at, err := v.find(f.Path, false)
	switch {
	case err != nil:
		return effect.Content{}, err
	case at.content != nil:
		return *at.content, nil
	}
	return v.disk.content(at.origin, at.Size)
}

// Below implements [effect.State].
func (v *View) Below(dir string) (all []effect.File, err error) {
	top, err := v.find(dir, true)
	if err != nil {
		return nil, err
	}
	names := map[string]bool{}
	if !top.replaced {
		listed, err := v.disk.list(top.Path)
		if err != nil {
			return nil, err
		}
		for _, name := range listed {
			names[name] = true
		}
	}
	for _, l := range []*layer{&v.machine.shared, &v.own} {
		for name := range l.entries {
			names[name] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if !subpath.Below(name, top.Path) {
			continue
		}
		at, err := v.find(name, false)
		if err != nil {
			return nil, err
		}
		if at.Type != effect.Absent && at.Path == name {
			all = append(all, at.File)
		}
	}
	return all, nil
}

// Write implements [effect.State].
func (v *View) Write(name string, c effect.Content, a effect.Attributes) error {
	return v.create(name, node{File: effect.File{Type: effect.Regular, Size: c.Size}, content: &c}, a)
}

// Mkdir implements [effect.State].
func (v *View) Mkdir(name string, a effect.Attributes) error {
	return v.create(name, node{File: effect.File{Type: effect.Directory, Size: 4096}}, a)
}

// Symlink implements [effect.State].
func (v *View) Symlink(name, target string, a effect.Attributes) error {
	if v.doubting {
		v.mayLead(name, target)
		return nil
	}
	a.Mode = 0o777
	return v.create(name, node{File: effect.File{Type: effect.Link, Target: target, Size: int64(len(target))}}, a)
}

func (v *View) create(name string, n node, a effect.Attributes) error {
	if v.doubting {
		return nil
	}
	at, err := v.vacancy(name)
	if err != nil {
		return err
	}
	dir, err := v.walk(path.Dir(at.Path), false)
	if err != nil {
		return err
	}
	own, err := v.disk.identity()
	if err != nil {
		return err
	}
	n.UID, n.User, n.GID, n.Group = own.UID, own.User, own.GID, own.Group
	if dir.Mode&0o2000 != 0 {
		n.GID, n.Group = dir.GID, dir.Group
	}
	if err := v.give(&n.File, a); err != nil || at.is(n) {
		return err
	}
	n.Path, n.Links, n.Inode, n.cause = at.Path, 1, effect.MadeUpDevice+strconv.FormatInt(v.machine.serial.Add(1), 10), v.title
	put(&v.own.nodes, n.Inode, n)
	v.replace(at, n.Inode)
	return nil
}

// is reports whether a new node would make no difference at the place.
func (at place) is(n node) bool {
	same := at.Type == n.Type && at.Mode == n.Mode && at.UID == n.UID && at.GID == n.GID && at.Target == n.Target
	return same && (n.Type == effect.Link || at.content != nil && n.content != nil && at.content.SHA256 == n.content.SHA256)
}

// vacancy returns a place at which something can be created.
func (v *View) vacancy(name string) (place, error) {
	at, err := v.find(name, false)
	if err == nil && at.Orphan {
		err = fmt.Errorf("%s: %w", path.Dir(name), fs.ErrNotExist)
	}
	return at, err
}

// Link implements [effect.State].
func (v *View) Link(name, source string) error {
	if v.doubting {
		return nil
	}
	at, err := v.vacancy(name)
	if err != nil {
		return err
	}
	from, err := v.find(source, false)
	if err != nil || from.key == at.key {
		return err
	}
	from.Links++
	v.update(from)
	v.replace(at, from.key)
	return nil
}

// Remove implements [effect.State].
func (v *View) Remove(name string) error {
	if v.doubting {
		return nil
	}
	at, err := v.find(name, false)
	if err == nil && at.Type != effect.Absent {
		v.replace(at, "")
	}
	return err
}

// replace gives a name to the node with that key, or to none.
func (v *View) replace(at place, key string) {
	if at.Type == effect.Regular && at.Links > 1 {
		at.Links--
		v.update(at)
	}
	if at.Type == effect.Directory {
		v.own.clear(at.Path)
	}
	cleared := at.Type == effect.Directory || v.own.entries[at.Path].cleared
	put(&v.own.entries, at.Path, entry{cause: v.title, key: key, cleared: cleared})
}

// Set implements [effect.State].
func (v *View) Set(name string, a effect.Attributes) error {
	if v.doubting {
		return nil
	}
	at, err := v.find(name, false)
	if err != nil {
		return err
	}
	if at.Type == effect.Absent {
		return fmt.Errorf("%s: %w", name, fs.ErrNotExist)
	}
	before := at.File
	if err := v.give(&at.File, a); err != nil || at.File == before && !a.Touched {
		return err
	}
	v.update(at)
	return nil
}

// update stores the node of a place.
func (v *View) update(at place) {
	n := at.node
	n.Path, n.cause = cmp.Or(at.origin, at.Path), v.title
	put(&v.own.nodes, at.key, n)
}

// give sets the attributes of a file.
func (v *View) give(f *effect.File, a effect.Attributes) (err error) {
	if f.Type != effect.Link || f.Mode == 0 {
		f.Mode = a.Mode
	}
	f.UID, f.User, err = v.owner(effect.User, a.Owner, f.UID, f.User)
	if err != nil {
		return err
	}
	f.GID, f.Group, err = v.owner(effect.Group, a.Group, f.GID, f.Group)
	return err
}

// owner returns the number and the name of the account that a file gets, in place of those that it has.
func (v *View) owner(kind effect.Kind, want string, id int, name string) (int, string, error) {
	if want == "" || want == name || want == strconv.Itoa(id) {
		return id, name, nil
	}
	for _, l := range []*layer{&v.own, &v.machine.shared} {
		for r, m := range l.marks {
			if r.Kind == kind && m.id != 0 && (r.Name == want || strconv.Itoa(m.id) == want) {
				return m.id, r.Name, nil
			}
		}
	}
	a := v.disk.account(kind, want)
	if !a.exists {
		return 0, "", effect.ErrUnpredictable
	}
	return a.id, a.name, nil
}
