package files

import (
	"cmp"
	"path"
	"strconv"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// The tasks that write a regular file are their own [effect.Model]. Each Apply follows the cases
// of its Plan.

// unlessPackaged adds that a package may bring a missing file, with content that is not known.
func unlessPackaged(e effect.Effects, got string) effect.Effects {
	if f, _, err := hostfile.Parse(got); err == nil && !f.Final.Exists() {
		e = effect.With(e, effect.Packaged)
	}
	return e
}

func (p put) Effects(got string) effect.Effects {
	e := p.look().Effects(effect.Path, got, nil)
	if p.remote() {
		_, rest, _ := hostfile.Parse(got)
		e.Reads = append(e.Reads, p.source().Resources(effect.Path, rest)...)
	}
	if p.Keep {
		return unlessPackaged(effect.WithModel(e, p), got)
	}
	return effect.WithModel(e, p)
}

func (p put) Predict(got string, s effect.State) (string, error) {
	dest, rest, err := p.look().Predict(got, s)
	if err != nil || !p.remote() {
		return dest + rest, err
	}
	source, err := p.source().PredictAll(rest, s)
	return dest + source, err
}

func (p put) Apply(got string, s effect.State) error {
	f, p, err := p.parse(got)
	if err != nil {
		return err
	}
	if f.Dangling {
		f.Final = f.Status
	}
	if f.Final.Kind == hostfile.Regular && f.Sums["sha256"] == p.Body.SHA256 {
		return p.Writer.Attributes.Change(s, f.Final, f.Umask, false)
	}
	b := p.Body
	c := effect.Content{Text: b.Text, HasText: b.HasText, Size: b.Size, SHA256: b.SHA256, SHA1: b.SHA1, MD5: b.MD5}
	return p.writer(f).apply(s, f, c)
}

// Written tells the host record which content the task writes.
func (p put) Written(got string) (digest, source string) {
	_, resolved, err := p.parse(got)
	if err != nil {
		return "", ""
	}
	if reads := p.Effects(got).Reads; p.remote() && len(reads) > 0 {
		return resolved.Body.SHA256, reads[len(reads)-1].Name
	}
	return resolved.Body.SHA256, p.Body.Remote
}

// apply is the counterpart of [writer.plan].
func (w writer) apply(s effect.State, f hostfile.File, c effect.Content) error {
	old, a := f.Final, w.Attributes.OfNewFile(f.Umask)
	a.Mode = w.mode(f)
	if w.inherits(f) {
		uid, gid := f.Heir()
		a.Owner, a.Group = cmp.Or(a.Owner, strconv.Itoa(uid)), cmp.Or(a.Group, strconv.Itoa(gid))
	}
	if w.Parents && !old.Exists() {
		if err := w.Directories.MakeDirectory(s, path.Dir(old.At), w.Directories, f.Umask); err != nil {
			return err
		}
	}
	if w.Backup && old.Kind == hostfile.Regular { // its real name is not known, but a listing needs its attributes
		uid, gid := f.Heir()
		kept := effect.Attributes{Mode: old.Mode, Owner: strconv.Itoa(uid), Group: strconv.Itoa(gid)}
		if old.UID != 0 || old.GID != 0 {
			kept.Mode = fileattr.AfterChown(old)
		}
		if err := s.Write(effect.BackupOf(old.At, old.Inode), effect.Content{Size: old.Size}, kept); err != nil {
			return err
		}
	}
	return s.Write(old.At, c, a)
}

func (r rewrite) Effects(got string) effect.Effects {
	return unlessPackaged(r.look().Effects(effect.Path, got, r), got)
}

func (r rewrite) Predict(got string, s effect.State) (string, error) {
	return r.look().PredictAll(got, s)
}

// Written tells the host record which content the task writes.
func (r rewrite) Written(got string) (digest, source string) {
	f, _, err := hostfile.Parse(got)
	if err != nil {
		return "", ""
	}
	e, err := r.edit(f)
	if err != nil || !e.changed {
		return "", ""
	}
	return editedBody(e.data).SHA256, ""
}

func (r rewrite) Apply(got string, s effect.State) error {
	f, _, err := hostfile.Parse(got)
	if err != nil || !f.Final.Exists() && r.Optional {
		return err
	}
	e, err := r.edit(f)
	if err != nil || !e.changed && !f.Final.Exists() {
		return err
	}
	r, ofLink := r.sparingTarget(&f, e.changed)
	if ofLink != (fileattr.Attributes{}) {
		if err := ofLink.Change(s, f.Status, f.Umask, false); err != nil {
			return err
		}
	}
	switch {
	case !e.changed:
		return r.Writer.Attributes.Change(s, f.Final, f.Umask, false)
	case r.ReplaceLink:
		f.Final.At = f.At
	}
	return r.Writer.apply(s, f, effect.Text(e.data))
}
