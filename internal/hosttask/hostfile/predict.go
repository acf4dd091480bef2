package hostfile

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// Resources returns the look's path as a resource of a kind, given the output of its probe, which
// may be empty. The name is not absolute if only the host can expand it.
func (l Look) Resources(kind effect.Kind, got string) []effect.Resource {
	if f, _, err := Parse(got); err == nil {
		return kind.Of(f.name())
	}
	if l.Into == "" || strings.HasSuffix(l.Path.String(), "/"+l.Into) {
		return kind.Of(l.Path.String())
	}
	return kind.Of(Join(l.Path.String(), l.Into), l.Path.String())
}

// name returns the absolute path, with its links if they are known, since a change may redirect them.
func (f File) name() string {
	if path.IsAbs(f.Path) {
		return f.Path
	}
	return f.At
}

// Predict returns what the look will print once the planned changes are made, and the rest of got.
func (l Look) Predict(got string, s effect.State) (predicted, rest string, err error) {
	was, rest, err := Parse(got)
	if err != nil {
		return "", "", err
	}
	for _, home := range l.Path.home() {
		if _, _, err := s.Value(home); err != nil {
			return "", "", err
		}
	}
	name := was.name()
	if given, ok := strings.CutSuffix(name, "/"+l.Into); ok && l.Into != "" && l.Entered(was) {
		name = cmp.Or(given, "/")
	}
	f, altered, err := l.Forecast(name, was, s)
	if err != nil || !altered {
		return got[:len(got)-len(rest)], rest, err
	}
	return f.String(), rest, nil
}

// Entered reports whether the probe has found a directory, and looked at Into.
func (l Look) Entered(was File) bool {
	if name, plain := l.Path.plain(); plain {
		return was.Path != name && was.Path != l.Path.String()
	}
	given := l.Path.String()
	return was.Path == Join(given, l.Into) || path.Base(given) != l.Into && path.Base(was.Path) == l.Into
}

// Forecast returns what a look at an absolute path will find, and whether that may differ from what
// it has found, which may be the zero File.
func (l Look) Forecast(name string, was File, s effect.State) (f File, altered bool, err error) {
	ids, altered, err := l.forecastOwners(was, s)
	if err != nil {
		return f, false, err
	}
	concerned := was.Kind == ""
	for _, r := range effect.Path.Of(name, was.name()) {
		alters, err := s.Alters(r)
		if err != nil {
			return f, false, err
		}
		concerned = concerned || alters
	}
	if !concerned {
		was.IDs = ids
		return was, altered, nil
	}
	f = File{Path: name, IDs: ids, Account: was.Account, Backups: was.Backups, Umask: was.Umask}
	if was.Kind == "" {
		f.Umask = UsualUmask
	}
	if l.Into != "" {
		dir, err := s.Stat(name)
		if err != nil {
			return f, false, err
		}
		if dir.Type == effect.Directory {
			f.Path = Join(name, l.Into)
		}
	}
	final, err := l.forecastStatus(&f, s)
	if was.Kind != "" && f.Path == was.name() {
		f.Path = was.Path
	}
	if f.Final.At == was.Final.At {
		f.Foreign = was.Foreign
	}
	switch {
	case err != nil || !f.Final.Exists():
	case l.details() != "":
		err = effect.ErrUnpredictable
	case f.Final.Kind == Regular:
		err = l.forecastContent(&f, final, was, s)
	}
	return f, true, err
}

// forecastOwners returns the IDs of the look's user and group, and whether one of them is new.
func (l Look) forecastOwners(was File, s effect.State) (ids map[string]string, created bool, err error) {
	ids = map[string]string{}
	for _, o := range []struct {
		key, name string
		kind      effect.Kind
		present   int
	}{{"user", l.User, effect.User, was.Final.UID}, {"group", l.Group, effect.Group, was.Final.GID}} {
		id, asked := was.IDs[o.key]
		switch {
		case !named(o.name):
			continue
		case !asked && was.Kind == "":
			return nil, false, effect.ErrUnpredictable
		case !asked: // the file belongs to it
			id = strconv.Itoa(o.present)
		case id == "":
			n, planned, err := s.Account(o.kind, o.name)
			if err != nil {
				return nil, false, err
			}
			if planned {
				id, created = strconv.Itoa(n), true
			}
		}
		ids[o.key] = id
	}
	return ids, created, nil
}

// forecastStatus finds f.Path, and what it leads to if the look follows links.
func (l Look) forecastStatus(f *File, s effect.State) (final effect.File, err error) {
	final, f.Status, err = l.locate(f.Path, s)
	if err != nil {
		return final, err
	}
	f.Final, f.Target = f.Status, final.Target
	if f.Kind != Link {
		return final, nil
	}
	target, err := s.Stat(f.At)
	f.Dangling = target.Type == effect.Absent
	for l.Follow && err == nil && final.Type == effect.Link {
		next := final.Target
		if !path.IsAbs(next) {
			next = path.Dir(final.Path) + "/" + next
		}
		final, f.Final, err = l.locate(next, s)
	}
	return final, err
}

// locate is the counterpart of the shell function.
func (l Look) locate(name string, s effect.State) (effect.File, Status, error) {
	f, err := s.Lstat(name)
	status := StatusOf(f)
	if err != nil || !f.Orphan {
		return f, status, err
	}
	for above := strings.TrimRight(name, "/"); !status.Blocked; {
		above = above[:max(strings.LastIndexByte(above, '/'), 0)]
		dir, err := s.Lstat(cmp.Or(above, "/"))
		if err != nil {
			return f, status, err
		}
		if dir.Type != effect.Absent {
			status.Blocked = dir.Type == effect.Link && dir.Path != "" && !leadsToDirectory(dir, s)
			break
		}
	}
	status.Orphan = status.Blocked || !l.Parents
	if status.Blocked {
		status.At = name
	}
	return f, status, nil
}

func leadsToDirectory(link effect.File, s effect.State) bool {
	target, _ := s.Stat(link.Path) // the caller has walked through it
	return target.Type == effect.Directory
}

// Type returns the kind as a forecast has it.
func (k Kind) Type() effect.Type {
	return map[Kind]effect.Type{Regular: effect.Regular, Directory: effect.Directory, Link: effect.Link, Special: effect.Special}[k]
}

// StatusOf converts a file of a forecast.
func StatusOf(f effect.File) Status {
	kinds := map[effect.Type]Kind{effect.Absent: Absent, effect.Regular: Regular, effect.Directory: Directory, effect.Link: Link, effect.Special: Special}
	return Status{
		At: f.Path, Kind: kinds[f.Type], Mode: f.Mode, Size: f.Size, Links: f.Links, Inode: f.Inode,
		UID: f.UID, GID: f.GID, User: f.User, Group: f.Group, Orphan: f.Orphan, Blocked: f.Blocked,
	}
}

// forecastContent adds the digests and the text that the look asks for.
func (l Look) forecastContent(f *File, final effect.File, was File, s effect.State) error {
	if len(l.Sums) == 0 && !l.Text && !l.Preview {
		return nil
	}
	if was.Final.Kind == Regular && was.Final.Inode == final.Inode { // a change never writes in place
		f.Sums, f.Text, f.HasText = was.Sums, was.Text, was.HasText
		return nil
	}
	c, err := s.Content(final)
	if err != nil {
		return err
	}
	f.Sums = map[string]string{}
	sum := ""
	for _, name := range l.Sums {
		sum = c.Sum(name)
		f.Sums[name] = sum
		if sum == "" {
			return effect.ErrUnpredictable
		}
	}
	previewed := l.Preview && sum != l.Unless && c.Size <= Shown && !strings.Contains(c.Text, "\x00")
	if previewed || l.Text && (l.Limit == 0 || c.Size <= l.Limit) {
		if !c.HasText {
			return effect.ErrUnpredictable
		}
		f.Text, f.HasText = c.Text, true
	}
	return nil
}

// String returns a text from which [Parse] reads the file again.
func (f File) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "path %s\numask %04o\nat %s\n%s\n", f.Path, f.Umask, f.At, f.Status.Line())
	for _, l := range f.Foreign {
		fmt.Fprintf(&b, "foreign %s:%s\n", l.Owner, l.Path)
	}
	if f.Kind == Link {
		fmt.Fprintf(&b, "link %s\n", f.Target)
	}
	if f.Dangling {
		b.WriteString("dangling\n")
	}
	if f.Final != f.Status {
		fmt.Fprintf(&b, "to %s\n%s\n", f.Final.At, f.Final.Line())
	}
	for _, key := range slices.Sorted(maps.Keys(f.IDs)) {
		fmt.Fprintf(&b, "%s %s\n", key, f.IDs[key])
	}
	if len(f.Account) > 0 {
		fmt.Fprintf(&b, "account %s\n", strings.Trim(fmt.Sprint(f.Account), "[]"))
	}
	for _, x := range [][2]string{{"flags", f.Flags}, {"context", f.Context}, {"default", f.DefaultContext}, {"modified", f.Modified}, {"accessed", f.Accessed}} {
		if x[1] != "" {
			fmt.Fprintf(&b, "%s %s\n", x[0], x[1])
		}
	}
	for _, suffix := range f.Backups {
		fmt.Fprintf(&b, "backup %s\n", suffix)
	}
	for _, name := range slices.Sorted(maps.Keys(f.Sums)) {
		fmt.Fprintf(&b, "sum %s %s\n", name, f.Sums[name])
	}
	if f.HasText {
		fmt.Fprintf(&b, "preview %d\n%s", len(f.Text), f.Text)
	}
	return b.String()
}

// Line is the inverse of [ParseStatus].
func (s Status) Line() string {
	switch {
	case s.Blocked:
		return "blocked"
	case s.Orphan:
		return "missing"
	case !s.Exists():
		return "absent"
	}
	raw := map[Kind]uint32{Regular: 0o100000, Directory: 0o040000, Link: 0o120000, Special: 0o010000}[s.Kind] | s.Mode
	return fmt.Sprintf("is %x %d %d %s %d:%d :%s:%s:", raw, s.Size, s.Links, s.Inode, s.UID, s.GID, s.User, s.Group)
}

// Effects returns those of a task that manages the look's path, with its model.
func (l Look) Effects(kind effect.Kind, got string, m effect.Model) effect.Effects {
	e := effect.Manages(l.Resources(kind, got))
	if f, _, err := Parse(got); err == nil { // an owner matters only while it is missing
		for key, r := range map[string][]effect.Resource{"user": effect.User.Of(l.User), "group": effect.Group.Of(l.Group)} {
			if id, asked := f.IDs[key]; asked && id == "" {
				e.Reads = append(e.Reads, r...)
			}
		}
	}
	slices.SortStableFunc(e.Reads, func(a, b effect.Resource) int { return cmp.Compare(a.Kind, b.Kind) })
	return effect.WithModel(e, m)
}

// PredictAll is like [Look.Predict] for a probe that has only this look.
func (l Look) PredictAll(got string, s effect.State) (string, error) {
	predicted, rest, err := l.Predict(got, s)
	return predicted + rest, err
}

// Missing reports whether the output of a look says that nothing is there.
func Missing(got string) bool {
	f, _, err := Parse(got)
	return err == nil && !f.Final.Exists()
}
