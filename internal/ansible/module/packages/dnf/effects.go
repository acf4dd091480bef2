package dnf

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/internal/effect"
)

// trusted is a key in rpm's database, by its short ID.
const trusted effect.Kind = "rpm key"

func (t transaction) Effects(got string) (e effect.Effects) {
	if t.Refresh {
		e.Alters = effect.PackageLists.All()
	}
	switch {
	case t.onlyRefreshes():
		return e
	case t.DownloadOnly:
		e.Alters = append(e.Alters, effect.Tree.Of(t.Root+"/var/cache/dnf", t.Directory)...)
		return e
	}
	for _, spec := range t.Specs {
		switch {
		case isFile(spec):
			e.Reads, e.Alters = append(e.Reads, installer.Files(spec)...), append(e.Alters, installer.Unnamed()...)
		case isGroup(spec) || wild(spec):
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
	case !c.Empty() || t.State == absent: // another transaction may bring a package along as a dependency
		e = effect.With(e, effect.Preempted)
	case t.State == latest || strings.Contains(got, "settled|"):
		e.Reads = slices.Concat(e.Reads, effect.PackageLists.All(), effect.Tree.Of("/etc/yum.repos.d"))
	}
	return installer.Conditional(e)
}

func (k signingKey) Effects(got string) effect.Effects {
	ids := []string{installer.KeyID(k.Key)}
	var source []effect.Resource
	if ids[0] == "" {
		_, content, _ := strings.Cut(got, keyFollows)
		keys, _ := installer.KeysOf(k.Key, content)
		source, ids = installer.Files(k.Key), nil
		for _, key := range keys {
			ids = append(ids, key.Fingerprints[0])
		}
	}
	var own []effect.Resource
	for _, id := range ids {
		own = append(own, trusted.Of(id[len(id)-8:])...)
	}
	return effect.Effects{Reads: slices.Concat(own, source), Alters: slices.Concat(own, effect.PackageLists.All())}
}

func (r repoSection) Effects(got string) effect.Effects {
	e := r.text().Effects(got)
	e.Alters = append(e.Alters, effect.PackageLists.All()...)
	return e
}
