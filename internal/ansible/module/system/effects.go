package system

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module/textfile"
	"github.com/hrun-dev/hrun/internal/effect"
)

const (
	crontabs   effect.Kind = "crontab" // by their users
	modules    effect.Kind = "kernel module"
	bootLines  effect.Kind = "kernel module at boot"
	parameters effect.Kind = "kernel parameter" // by their paths
	reloads    effect.Kind = "sysctl reload"    // by the file
	mounts     effect.Kind = "mount"
	rehearsals effect.Kind = "mount from a new entry"
	policy     effect.Kind = "selinux mode"
)

func (t crontab) Effects(got string) effect.Effects {
	if t.File != "" {
		e, _ := effect.Of(t.file(), got)
		return e
	}
	e := effect.Manages([]effect.Resource{t.resource(got)})
	e.Reads = append(e.Reads, effect.User.Of(t.User)...)
	e = effect.WithModel(e, t)
	e.Alters = append(e.Alters, effect.Tree.Of("/var/spool/cron")...)
	return effect.With(e, effect.Confined)
}

func (t crontab) resource(got string) effect.Resource {
	user, _ := t.owner(got)
	return effect.Resource{Kind: crontabs, Name: user}
}

// Predict is for a user's crontab.
func (t crontab) Predict(got string, s effect.State) (string, error) {
	_, rest := t.owner(got)
	if rest == "" || rest == "nocrontab\n" {
		return got, nil
	}
	head := strings.TrimSuffix(got, rest)
	if text, planned, err := s.Value(t.resource(got)); err != nil || planned {
		return head + "text\n" + text, err
	}
	if t.User == "" {
		return got, nil
	}
	_, created, err := s.Account(effect.User, t.User)
	if created && rest == "nouser\n" {
		return "text\n", err
	}
	if _, _, unknown := s.Value(effect.Resource{Kind: effect.User, Name: t.User}); unknown != nil { // such as a removal
		return "", unknown
	}
	return got, err
}

func (t crontab) Apply(got string, s effect.State) error {
	text, err := t.Entry.Edit(t.text(got))
	if err == nil {
		s.SetValue(t.resource(got), text)
	}
	return err
}

func (l loaded) Effects(got string) effect.Effects {
	e := effect.Manages(modules.Of(strings.ReplaceAll(l.Name, "-", "_")))
	if got != "loaded\n" && !l.Absent { // a line there may replace it with a command
		e.Reads = append(e.Reads, effect.Path.Of("/etc/modprobe.d/"+l.Name+".conf")...)
	}
	return e
}

// Effects leaves out the files that have no line about the module, or each module would wait for all others.
func (b atBoot) Effects(got string) effect.Effects {
	load, options := b.directories()
	files := []string{load + b.Name + ".conf", options + b.Name + ".conf"}
	for _, line := range textfile.Lines(got) {
		file, _, _ := strings.Cut(line, ":")
		files = append(files, file)
	}
	return effect.With(effect.Manages(bootLines.Of(b.Name), effect.Path.Of(files...)), effect.Confined)
}

func (p parameter) resource() effect.Resource {
	return effect.Resource{Kind: parameters, Name: p.path()}
}

func (p parameter) Effects(got string) effect.Effects {
	own := []effect.Resource{p.resource()}
	e := effect.WithModel(effect.Effects{Reads: slices.Concat(own, reloads.Of(p.File)), Alters: own}, p)
	if got == "unknown\n" {
		e.Reads = append(e.Reads, modules.All()...)
	}
	return e
}

func (p parameter) Predict(got string, s effect.State) (string, error) {
	if got == "unknown\n" {
		return got, nil
	}
	set, _, err := s.Value(p.resource())
	if err != nil {
		return "", err
	}
	reloaded, err := p.reloaded(s)
	value := cmp.Or(set, reloaded)
	if err != nil || value == "" {
		return got, err
	}
	// The kernel may refuse a value, or spell it in its own way.
	p.Value = value
	if c, _ := p.Plan(got); c.Always || reloaded != "" && reloaded != value {
		return "", effect.ErrUnpredictable
	}
	return "is " + value + "\n", nil
}

// reloaded returns the value that a planned reload of the file sets, or "".
func (p parameter) reloaded(s effect.State) (string, error) {
	if planned, err := s.Alters(effect.Resource{Kind: reloads, Name: p.File}); err != nil || !planned {
		return "", err
	}
	if !path.IsAbs(p.File) {
		return "", effect.ErrUnpredictable
	}
	f, err := s.Stat(p.File)
	if err != nil || f.Type != effect.Regular {
		return "", err
	}
	content, err := s.Content(f)
	if err == nil && !content.HasText {
		err = effect.ErrUnpredictable
	}
	return valueIn(content.Text, p.Name), err
}

func (p parameter) Apply(_ string, s effect.State) error {
	s.SetValue(p.resource(), p.Value)
	return nil
}

// covered returns what mounting or unmounting alters.
func (p mountPoint) covered() []effect.Resource {
	point := path.Clean(p.Entry.Point)
	return slices.Concat(mounts.Of(point), effect.Tree.Of(point))
}

func (p mountPoint) Effects(got string) effect.Effects {
	own := mounts.Of(path.Clean(p.Entry.Point))
	if p.State == "remounted" || got == "mounted\n" && p.State != "unmounted" {
		return effect.Manages(own)
	}
	return effect.Effects{Reads: append(own, rehearsals.Of(p.Entry.Point)...), Alters: p.covered()}
}

func (b boolean) Effects(got string) effect.Effects {
	e := b.Boolean.Effects(got)
	e.Reads = append(e.Reads, effect.Package.Of("selinux-policy", "selinux-policy-targeted", "selinux-policy-default")...)
	return e
}

func (m mode) Effects(got string) effect.Effects {
	_, _, rest := m.read(got)
	e, _ := effect.Of(m.file(), rest)
	e = effect.Section(strings.TrimSuffix(got, rest), e)
	e.Reads, e.Alters = append(e.Reads, policy.All()...), append(e.Alters, policy.All()...)
	return e
}
