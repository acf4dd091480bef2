package dnf

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
)

// trusted is a key in rpm's database, by its short ID.
const trusted effect.Kind = "rpm key"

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
