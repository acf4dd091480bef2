package files

import (
	"fmt"
	"path"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The tasks that manage one path implement [module.Editor], so that their changes can share a round trip.

var _ = [...]module.Editor{put{}, rewrite{}, directory{}, existing{}, removal{}, symlink{}}

// editOf describes the path of a look. It reports false for one that has no place of its own yet.
func editOf(got string) (e program.Edit, f hostfile.File, ok bool) {
	f, _, err := hostfile.Parse(got)
	if err != nil || f.Dangling || f.Final.Blocked {
		return e, f, false
	}
	s := f.Final
	e = program.Edit{
		Path: s.At, Names: []string{s.At}, Was: s.Kind.Type(), Size: s.Size, Links: s.Links, Umask: f.Umask,
		Wide: slices.Contains(effect.AccountFiles(), s.At),
	}
	for _, name := range []string{f.At, path.Clean(f.Path)} {
		if path.IsAbs(name) && !slices.Contains(e.Names, name) {
			e.Names = append(e.Names, name)
		}
	}
	return e, f, true
}

// statusOf returns the [program.Edit.Status] of f.Final once it is of a kind and has the attributes.
// Mode is what those are expected to come to.
func statusOf(f hostfile.File, kind hostfile.Kind, a fileattr.Attributes, mode uint32) string {
	raw := map[hostfile.Kind]uint32{hostfile.Regular: 0o100000, hostfile.Directory: 0o040000}[kind]
	if raw == 0 || a.Flags != "" || a.Context != [4]string{} || a.Mode != "" && a.Mode.Under(f.Umask).Apply(mode, kind == hostfile.Directory) != mode {
		return ""
	}
	fields := [...]string{fmt.Sprintf("%x???", raw>>12), "*", "*", "*", "*"}
	if a.Mode != "" {
		fields[0] = fmt.Sprintf("%x", raw|mode)
	}
	for i, owner := range []string{a.Owner, a.Group} {
		if id, err := strconv.Atoi(owner); err == nil {
			fields[1+i] = strconv.Itoa(id)
		} else if owner != "" {
			fields[3+i] = sh.Quote(owner)
		}
	}
	return fields[0] + ":" + fields[1] + ":" + fields[2] + ":" + fields[3] + ":" + fields[4]
}

// adjustedStatus is [statusOf] for a path that only gets attributes and times, and is of a kind if it is new.
func adjustedStatus(f hostfile.File, kind hostfile.Kind, a fileattr.Attributes, t times) string {
	switch s := f.Final; {
	case t != times{}:
		return ""
	case s.Exists():
		return statusOf(f, s.Kind, a, a.Mode.Under(f.Umask).Apply(a.Resolved(f).OnceOwned(s), s.Kind == hostfile.Directory))
	}
	return statusOf(f, kind, a, a.Mode.OfNew(f.Umask, kind == hostfile.Directory))
}

// edit leaves the content out of the status, since that is compared before the file is renamed.
func (w writer) edit(got string) (program.Edit, bool) {
	e, f, ok := editOf(got)
	e.Status, e.Wide = statusOf(f, hostfile.Regular, w.Attributes, w.mode(f)), e.Wide || w.Verify != ""
	return e, ok
}

func (p put) Edit(got string) (program.Edit, bool) {
	e, ok := p.Writer.edit(got)
	return e, ok && !p.remote()
}

func (r rewrite) Edit(got string) (program.Edit, bool) {
	e, ok := r.Writer.edit(got)
	if f, _, _ := hostfile.Parse(got); f.Kind == hostfile.Link && r.Writer.Attributes != (fileattr.Attributes{}) && !r.Follow {
		return e, false // the target will not have them
	}
	return e, ok && (!r.ReplaceLink || len(e.Names) == 1)
}

func (d directory) Edit(got string) (program.Edit, bool) {
	e, f, ok := editOf(got)
	e.Status, e.Directory = adjustedStatus(f, hostfile.Directory, d.Attributes, d.Times), true
	return e, ok && !d.recurses()
}

func (x existing) Edit(got string) (program.Edit, bool) {
	e, f, ok := editOf(got)
	e.Status, e.Directory = adjustedStatus(f, hostfile.Regular, x.Attributes, x.Times), f.Final.Kind == hostfile.Directory
	return e, ok
}

func (r removal) Edit(got string) (program.Edit, bool) {
	e, _, ok := editOf(got)
	e.Status = program.Gone
	return e, ok
}

// Edit also names the target, which the link needs.
func (s symlink) Edit(got string) (program.Edit, bool) {
	e, f, ok := editOf(got)
	_, want, _, target, err := s.parse(got)
	if !path.IsAbs(want) {
		want = path.Dir(f.At) + "/" + want
	}
	e.Names = append(e.Names, path.Clean(want))
	if target.Final.At != "" {
		e.Names = append(e.Names, target.Final.At)
	}
	e.Status = "a*"
	return e, ok && err == nil && !s.adjusts()
}
