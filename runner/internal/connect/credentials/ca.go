package credentials

import (
	"context"
	"errors"
	"io/fs"
	"slices"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// CA returns the key of an SSH CA. It never creates one: no host would trust it. A worker
// logs in with its own, and only without one with the CA that the client's recipes have used.
func (s *Secrets) CA(ctx context.Context, name string) (ssh.Signer, error) {
	secret, err := s.own(ctx, name)
	if given, ok := s.ledger.Given(name); ok && (errors.Is(err, fs.ErrNotExist) || errors.Is(err, errNoSource)) {
		secret, err = sh.NewSecret(given), nil
	}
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
	hosts := roster.Hosts(inv)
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
