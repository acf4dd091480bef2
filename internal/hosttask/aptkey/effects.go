package aptkey

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
)

// signingKey is a key, by its short ID. Keys share files, so a path would not keep them apart.
const signingKey effect.Kind = "apt key"

func (k trustedKey) Effects(got string) effect.Effects {
	id, _, _ := k.Wanted(got)
	own, target := []effect.Resource{{Kind: signingKey, Name: id[max(len(id)-8, 0):]}}, k.target(got, id)
	e := effect.Effects{Reads: slices.Concat(own, effect.Path.Of(k.Keyring), installer.Files(k.Source))}
	e = effect.With(e, effect.Confined)
	for _, ring := range parseKeyrings(got) {
		if !holds([]keyring{ring}, id) {
			continue
		}
		if k.Absent {
			e.Alters = append(e.Alters, effect.Path.Of(ring.path)...)
		} else if ring.path != MainKeyring {
			e.Reads = append(e.Reads, effect.Path.Of(ring.path)...)
		}
	}
	if !k.Lookup {
		e.Alters = slices.Concat(e.Alters, own, effect.Path.Of(target), effect.PackageLists.All())
	}
	return e
}
