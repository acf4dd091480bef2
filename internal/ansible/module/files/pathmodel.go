package files

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// The tasks of the file module are their own [effect.Model]. Each Apply follows the cases of its Plan.

// unlessInstalled adds that a package may create a missing path first.
func unlessInstalled(e effect.Effects, got string) effect.Effects {
	if f, _, err := hostfile.Parse(got); err == nil && !f.Exists() {
		e = effect.With(e, effect.Preempted)
	}
	return e
}

func (e existing) Effects(got string) effect.Effects {
	return unlessPackaged(e.look().Effects(effect.Path, got, e), got)
}

func (e existing) Predict(got string, s effect.State) (string, error) {
	return e.look().PredictAll(got, s)
}

func (e existing) Apply(got string, s effect.State) error {
	f, _, err := hostfile.Parse(got)
	switch {
	case err != nil:
		return err
	case !f.Final.Exists():
		return s.Write(f.Final.At, effect.Text(""), e.Attributes.OfNewFile(f.Umask))
	}
	return e.Attributes.Change(s, f.Final, f.Umask, e.Times != times{})
}

func (r removal) Effects(got string) effect.Effects {
	e := r.look().Effects(effect.Path, got, nil)
	e.Alters = r.look().Resources(effect.Tree, got)
	return effect.WithModel(e, r)
}

func (r removal) Predict(got string, s effect.State) (string, error) {
	return r.look().PredictAll(got, s)
}

func (r removal) Apply(got string, s effect.State) error {
	f, _, err := hostfile.Parse(got)
	if err != nil || !r.finds(f) {
		return err
	}
	return s.Remove(f.At)
}

func (d directory) Effects(got string) effect.Effects {
	kind := effect.Path
	if d.recurses() {
		kind = effect.Tree
	}
	return unlessInstalled(d.look().Effects(kind, got, d), got)
}

func (d directory) Predict(got string, s effect.State) (string, error) {
	look, listing, err := d.look().Predict(got, s)
	if err != nil || !d.recurses() || listing == fileattr.NoFind {
		return look + listing, err
	}
	f, _, err := hostfile.Parse(look)
	if err != nil || f.Final.Kind != hostfile.Directory {
		return look, err
	}
	if altered, err := s.Alters(effect.Resource{Kind: effect.Tree, Name: f.Final.At}); err != nil || !altered && listing != "" {
		return look + listing, err
	}
	if d.Times != (times{}) || d.Attributes.Context != [4]string{} {
		return "", effect.ErrUnpredictable
	}
	all, err := d.inside(f.Final.At, s)
	lines := make([]string, len(all))
	for i, status := range all {
		lines[i] = status.Line() + "\n"
	}
	return look + "\n" + strings.Join(lines, ""), err
}

// inside is the counterpart of the walk of [fileattr.Below].
func (d directory) inside(dir string, s effect.State) (all []hostfile.Status, err error) {
	files, err := s.Below(dir)
	for _, f := range files {
		all = append(all, hostfile.StatusOf(f))
		if f.Type != effect.Link || !d.Follow {
			continue
		}
		target, err := s.Stat(f.Path)
		if err != nil {
			return nil, err
		} else if target.Type == effect.Directory {
			return nil, effect.ErrUnpredictable
		} else if target.Type != effect.Absent {
			all = append(all, hostfile.StatusOf(target))
		}
	}
	return all, err
}

func (d directory) Apply(got string, s effect.State) error {
	f, _, err := hostfile.Parse(got)
	if err != nil {
		return err
	}
	if f.Final.Kind != hostfile.Directory {
		own := d.Attributes
		own.Mode = cmp.Or(own.Mode, d.NewMode)
		return cmp.Or(s.Remove(f.Final.At), own.MakeDirectory(s, f.Final.At, d.Attributes, f.Umask))
	}
	all := []hostfile.Status{f.Final}
	if d.recurses() {
		inside, err := d.inside(f.Final.At, s)
		if err != nil {
			return err
		}
		all = slices.Concat(all, inside)
	}
	for _, status := range all {
		if err := d.Attributes.Change(s, status, f.Umask, d.Times != times{}); err != nil {
			return err
		}
	}
	return nil
}

func (l symlink) Effects(got string) effect.Effects {
	link, _ := l.looks()
	e := link.Effects(effect.Path, got, nil)
	if _, _, _, target, err := l.parse(got); err == nil && path.IsAbs(target.Path) {
		e.Reads = append(e.Reads, effect.Path.Of(target.Path)...)
		if l.Follow && l.adjusts() {
			e.Alters = append(e.Alters, effect.Path.Of(target.Path)...)
		}
	}
	return unlessInstalled(effect.WithModel(e, l), got)
}

func (l symlink) Predict(got string, s effect.State) (string, error) {
	link, look := l.looks()
	predicted, rest, err := link.Predict(got, s)
	if err != nil {
		return "", err
	}
	_, want, _, was, err := l.parse(got)
	if err != nil || rest == "" && predicted == got {
		return got, err
	}
	f, _, err := hostfile.Parse(predicted)
	if err != nil {
		return "", err
	}
	if l.Target == (hostfile.Path{}) {
		want = f.Target
	}
	name, full := want, ""
	if !path.IsAbs(name) {
		name = path.Dir(f.At) + "/" + name
	}
	if was.Path != name {
		was = hostfile.File{}
	}
	target, altered, err := look.Forecast(name, was, s)
	if f.Kind == hostfile.Directory && err == nil {
		var inside []effect.File
		if inside, err = s.Below(f.At); len(inside) > 0 {
			full = "full"
		}
	} else if !altered && predicted+rest == got {
		return got, err
	}
	return predicted + "\n" + want + "\n" + full + "\n" + target.String(), err
}

func (l symlink) Apply(got string, s effect.State) error {
	f, want, _, target, err := l.parse(got)
	if err != nil { // the forecast only asks where the link may lead
		return cmp.Or(s.Symlink(l.Path.String(), l.Target.String(), effect.Attributes{}), err)
	}
	var own effect.Attributes
	if !l.Follow {
		own = l.Attributes.OfNewFile(f.Umask)
	}
	if f.Target == want && !l.Follow && l.adjusts() {
		return l.Attributes.Change(s, f.Status, f.Umask, l.Times != times{})
	}
	if err := s.Symlink(f.At, want, own); err != nil || !l.Follow || !l.adjusts() || !target.Final.Exists() {
		return err
	}
	return l.Attributes.Change(s, target.Final, f.Umask, l.Times != times{})
}

func (h hardLink) Effects(got string) effect.Effects {
	link, source := h.looks()
	_, rest, _ := hostfile.Parse(got)
	e := link.Effects(effect.Path, got, nil)
	e.Reads = append(e.Reads, source.Resources(effect.Path, rest)...)
	e.Alters = append(e.Alters, source.Resources(effect.Path, rest)...)
	return effect.WithModel(e, h)
}

func (h hardLink) Predict(got string, s effect.State) (string, error) {
	link, source := h.looks()
	first, rest, err := link.Predict(got, s)
	if err != nil || h.Source.Name == "" {
		return first + rest, err
	}
	second, err := source.PredictAll(rest, s)
	return first + second, err
}

func (h hardLink) Apply(got string, s effect.State) error {
	f, rest, err := hostfile.Parse(got)
	if err != nil {
		return err
	}
	source, _, err := hostfile.Parse(rest)
	if err != nil {
		return err
	}
	if h.Source.Name == "" {
		source = f
	}
	return cmp.Or(s.Link(f.At, source.At), h.Attributes.Change(s, source.Status, f.Umask, h.Times != times{}))
}
