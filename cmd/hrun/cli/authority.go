package cli

import (
	"context"

	"github.com/hrun-dev/hrun/recipes/sshca"
)

// authority returns the SSH CA of that name. It does not create one.
func (p *Program) authority(ctx context.Context, inventories []string, name string) (sshca.Authority, error) {
	secret, err := p.source(inventories).Read(ctx, name)
	if err != nil {
		return sshca.Authority{}, err
	}
	return sshca.NewAuthority(secret)
}
