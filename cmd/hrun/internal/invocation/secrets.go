package invocation

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/localos/paths"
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
	s := secrets.New(in.StoreDir(inventories), false)
	s.Identity, s.Person = cmp.Or(in.Config.Identity, s.Identity), in.person
	in.Mask(s.Known)
	return s
}

// StoreDir returns the directory of [Invocation.Store].
func (in *Invocation) StoreDir(inventories []string) string {
	if in.Config.OwnInventory(inventories) {
		return secrets.Beside(in.Config.Dir)
	}
	return secrets.Beside(paths.FirstDir(inventories))
}
