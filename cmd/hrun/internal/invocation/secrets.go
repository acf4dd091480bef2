package invocation

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/paths"
	"github.com/hrun-dev/hrun/recipes/secrets"
)

// Secrets returns the secrets of runs, plans and certificates.
func (in *Invocation) Secrets(inventories []string) secrets.Source {
	if in.Config.Secrets != nil {
		return in.Config.Secrets
	}
	return in.Store(inventories)
}

// Store returns the secret store next to the first inventory on disk, or the one in Config.Dir.
// Secrets read from it are masked.
func (in *Invocation) Store(inventories []string) *secrets.Store {
	dir := paths.FirstDir(inventories)
	if in.Config.OwnInventory(inventories) {
		dir = in.Config.Dir
	}
	s := secrets.New(secrets.Beside(dir), false)
	s.Identity, s.Person = cmp.Or(in.Config.Identity, s.Identity), in.person
	in.Mask(s.Known)
	return s
}
