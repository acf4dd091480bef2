package apt

import (
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
)

// Keys and answers share files, so they have kinds of their own that keep them apart.
const (
	signingKey effect.Kind = "apt key" // by its short ID
	question   effect.Kind = "debconf question"
)

func (a answer) Effects(string) effect.Effects {
	own := []effect.Resource{{Kind: question, Name: a.Question}}
	if a.Question == "" {
		return effect.Effects{Reads: own}
	}
	files := effect.Tree.Of(path.Clean(debconfDatabase))
	return effect.Effects{Reads: append(effect.Package.Of(a.Package), own...), Alters: append(files, own...)}
}

func (download) Effects(string) effect.Effects { return effect.Effects{} }

func (k trustedKey) Effects(got string) effect.Effects {
	id, _, _ := k.wanted(got)
	own, target := []effect.Resource{{Kind: signingKey, Name: id[max(len(id)-8, 0):]}}, k.target(got, id)
	e := effect.Effects{Reads: slices.Concat(own, effect.Path.Of(k.Keyring), installer.Files(k.Source))}
	e = effect.With(e, effect.Confined)
	for _, ring := range parseKeyrings(got) {
		if !holds([]keyring{ring}, id) {
			continue
		}
		if k.Absent {
			e.Alters = append(e.Alters, effect.Path.Of(ring.path)...)
		} else if ring.path != mainKeyring {
			e.Reads = append(e.Reads, effect.Path.Of(ring.path)...)
		}
	}
	if !k.Lookup {
		e.Alters = slices.Concat(e.Alters, own, effect.Path.Of(target), effect.PackageLists.All())
	}
	return e
}
