package forecast

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// View is a forecast as one task sees and changes it. It implements [effect.State].
type View struct {
	*Forecast
	disk  *Disk
	title string // of the task

	doubting bool // only the targets of links are noted; see [effect.Model]
}

// For returns the view of a task, over the disk as its account sees it.
func (f *Forecast) For(title string, d *Disk) *View { return &View{Forecast: f, disk: d, title: title} }

// Cause returns the title of a task whose change concerns one of the resources, or "".
func (v *View) Cause(reads []effect.Resource) string { return v.firstCause(reads, false) }

// Awaited returns the title of a task whose change a task with these effects has to wait for, or "".
func (v *View) Awaited(e effect.Effects) string {
	cause := v.Cause(e.Reads)
	if cause == "" && effect.Has(e, effect.Value) {
		return v.LastCommand()
	}
	return cause
}

// CauseOnTheWay is like Cause, but includes a missing file whose directory is created or removed.
func (v *View) CauseOnTheWay(reads []effect.Resource) string { return v.firstCause(reads, true) }

func (v *View) firstCause(reads []effect.Resource, onTheWay bool) string {
	for _, r := range reads {
		if cause := v.cause(r, onTheWay); cause != "" {
			return cause
		}
	}
	return ""
}

// Alters implements [effect.State].
func (v *View) Alters(r effect.Resource) (bool, error) { return v.cause(r, true) != "", nil }

func (v *View) cause(r effect.Resource, onTheWay bool) string {
	switch {
	case r.Kind == effect.Anything:
		return v.latest().planned
	case r.Kind == effect.Matching:
		return v.causeOfMatching(path.Dir(r.Name), path.Base(r.Name), onTheWay)
	case r.Kind != effect.Path && r.Kind != effect.Tree:
		return v.markOf(r).cause
	case !v.altersFiles():
		return ""
	case !isFile(r):
		return v.causeOfPattern(r.Name)
	}
	var at place
	for _, follow := range []bool{false, true} {
		var err error
		at, err = v.walk(r.Name, follow)
		if unknown, ok := errors.AsType[*UnknownError](err); ok {
			return unknown.Cause
		}
		if cause := cmp.Or(at.cause, at.via); cause != "" && (onTheWay || at.unknown || at.Type != effect.Absent || v.existsNow(r.Name, follow)) {
			return cause
		}
	}
	if r.Kind == effect.Tree && (at.Type == effect.Directory || at.hidden) {
		if cause := v.firstChange(func(name string) bool { return subpath.Below(name, at.Path) }); cause != "" {
			return cause
		}
		return v.causeByHardLink(at.Path)
	}
	return ""
}

// causeByHardLink returns the cause of a change to a file that has another name below a directory, or "".
func (v *View) causeByHardLink(dir string) string {
	causes := map[string]string{} // by inode
	for _, l := range []*layer{&v.machine.shared, &v.own} {
		for key, n := range l.nodes {
			if key == n.Inode && !strings.HasPrefix(key, effect.MadeUpDevice) { // see [View.child]
				causes[key] = n.cause
			}
		}
	}
	if len(causes) == 0 {
		return ""
	}
	names, err := v.disk.list(dir)
	if err != nil {
		return causes[slices.Min(slices.Collect(maps.Keys(causes)))]
	}
	for _, name := range slices.Sorted(slices.Values(names)) {
		if at, _ := v.walk(name, false); causes[at.key] != "" {
			return causes[at.key]
		}
	}
	return ""
}

// causeOfMatching is like the cause of a tree, but leaves out edits to files whose names do not match.
func (v *View) causeOfMatching(dir, pattern string, onTheWay bool) string {
	whole := v.cause(effect.Resource{Kind: effect.Tree, Name: dir}, onTheWay)
	if whole == "" || !path.IsAbs(dir) || v.cause(effect.Resource{Kind: effect.Path, Name: dir}, onTheWay) != "" {
		return whole
	}
	top, _ := v.walk(dir, true)
	cause := v.firstChange(func(name string) bool {
		if !subpath.Below(name, top.Path) {
			return false
		}
		at, err := v.walk(name, false)
		matches, _ := path.Match(pattern, path.Base(name))
		return matches || err != nil || at.Type != effect.Regular || !v.existsNow(name, false)
	})
	if cause == "" {
		return v.causeByHardLink(top.Path)
	}
	return cause
}

// isFile reports whether the walk can find a resource.
func isFile(r effect.Resource) bool {
	return (r.Kind == effect.Path || r.Kind == effect.Tree) && path.IsAbs(r.Name) && !strings.Contains(r.Name, effect.Wildcard)
}

func (f *Forecast) altersFiles() bool {
	own, shared := &f.own, &f.machine.shared
	return len(own.entries)+len(own.nodes)+len(own.patterns)+len(shared.entries)+len(shared.nodes)+len(shared.patterns) > 0
}

// existsNow reports whether something is, or may be, at a path before any change.
func (v *View) existsNow(name string, follow bool) bool {
	at, _ := New(&Machine{}).For("", v.disk).walk(name, follow)
	return at.Type != effect.Absent || at.hidden
}

// markOf returns the last change to a resource that is not a file. Its cause is empty if there is none.
func (f *Forecast) markOf(r effect.Resource) mark {
	r = canonical(r)
	for _, l := range []*layer{&f.own, &f.machine.shared} {
		all, anyOfKind := l.marks[effect.Resource{Kind: r.Kind}]
		one, named := l.marks[r]
		switch {
		case r.Name == "" && l.kinds[r.Kind] != "":
			return mark{cause: l.kinds[r.Kind]}
		case anyOfKind:
			return all
		case named:
			return one
		}
	}
	return mark{}
}

func (f *Forecast) mark(r effect.Resource, m mark) {
	put(&f.own.marks, canonical(r), m)
	put(&f.own.kinds, canonical(r).Kind, m.cause)
}

// canonical returns the one spelling of a resource that has several.
func canonical(r effect.Resource) effect.Resource {
	types := []string{".service", ".socket", ".timer", ".target", ".mount", ".automount", ".path", ".swap", ".slice", ".scope", ".device"}
	switch {
	case strings.Contains(r.Name, effect.Wildcard):
		r.Name = ""
	case r.Kind == effect.Unit && r.Name != "" && !slices.Contains(types, path.Ext(r.Name)):
		r.Name += ".service"
	}
	return r
}

// Value implements [effect.State].
func (v *View) Value(r effect.Resource) (value string, planned bool, err error) {
	m := v.markOf(r)
	if m.cause != "" && !m.known {
		return "", false, &UnknownError{m.cause}
	}
	return m.value, m.known, nil
}

// firstMadeUp is above the numbers of real accounts.
const firstMadeUp = 2_000_000_000

// SetValue implements [effect.State].
func (v *View) SetValue(r effect.Resource, value string) {
	if v.doubting {
		return
	}
	m := mark{cause: v.title, value: value, known: true, id: v.markOf(r).id}
	if m.id == 0 && value == effect.Created {
		m.id = firstMadeUp + int(v.machine.serial.Add(1))
	}
	v.mark(r, m)
}

// Account implements [effect.State]. An account stays created, whatever else may happen to it.
func (v *View) Account(kind effect.Kind, name string) (id int, planned bool, err error) {
	r := effect.Resource{Kind: kind, Name: name}
	if m := v.markOf(r); m.id != 0 {
		return m.id, true, nil
	}
	_, _, err = v.Value(r)
	if err != nil && v.disk.account(kind, name).exists {
		err = nil
	}
	return 0, false, err
}
