package access

import (
	"context"
	"slices"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// CA returns the key of an SSH CA. It never creates one: no host would trust it.
func (s *Secrets) CA(ctx context.Context, name string) (ssh.Signer, error) {
	secret, err := s.Read(ctx, name)
	if err != nil {
		return nil, err
	}
	ca, err := sshca.NewCA(secret)
	if err != nil {
		return nil, err
	}
	return ca.Signer(), nil
}

// UnencryptedCAs returns the SSH CAs of the inventory whose keys a store holds unencrypted.
func (s *Secrets) UnencryptedCAs(inv *inventory.Inventory) []string {
	store, ok := s.source.(*secrets.Store)
	if !ok {
		return nil
	}
	var names []string
	hosts := inv.Hosts()
	entries, _ := store.List() // if the store cannot be read, no key is created
	for _, e := range entries {
		if !e.Encrypted && slices.ContainsFunc(hosts, func(h inventory.Host) bool {
			return h.Connection.Authority == e.Name || slices.Contains(h.Connection.Trusted, e.Name)
		}) {
			names = append(names, e.Name)
		}
	}
	return names
}
