package system

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
)

const (
	bootLines  effect.Kind = "kernel module at boot"
	mounts     effect.Kind = "mount"
	rehearsals effect.Kind = "mount from a new entry"
	policy     effect.Kind = "selinux mode"
)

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
