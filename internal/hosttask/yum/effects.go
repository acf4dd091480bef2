package yum

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
)

func (t transaction) Effects(got string) (e effect.Effects) {
	if t.Refresh {
		e.Alters = effect.PackageLists.All()
	}
	switch {
	case t.OnlyRefreshes():
		return e
	case t.DownloadOnly:
		e.Alters = append(e.Alters, effect.Tree.Of(t.Root+"/var/cache/dnf", t.Directory)...)
		return e
	}
	for _, spec := range t.Specs {
		switch {
		case IsFile(spec):
			e.Reads, e.Alters = append(e.Reads, installer.Files(spec)...), append(e.Alters, installer.Unnamed()...)
		case IsGroup(spec) || wild(spec):
			e.Alters = append(e.Alters, installer.Unnamed()...)
		default:
			own := effect.Package.Of(stems(spec)...)
			e.Reads, e.Alters = append(e.Reads, own...), append(e.Alters, own...)
		}
	}
	if t.Autoremove {
		e.Alters = append(e.Alters, installer.Unnamed()...)
	}
	switch c, _ := t.Plan(got); {
	case !c.Empty() && c.Steps[0].Field != "packages": // dnf runs whatever the earlier tasks do
		e.Reads = nil
	case !c.Empty() || t.State == Absent: // another transaction may bring a package along as a dependency
		e = effect.With(e, effect.Preempted)
	case t.State == Latest || strings.Contains(got, "settled|"):
		e.Reads = slices.Concat(e.Reads, effect.PackageLists.All(), effect.Tree.Of("/etc/yum.repos.d"))
	}
	return installer.Conditional(e)
}

func (t transaction) Outbound() bool {
	return t.Copies == nil && slices.ContainsFunc(t.Specs, installer.IsRemote)
}
