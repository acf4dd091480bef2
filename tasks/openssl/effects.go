package openssl

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
)

// Effects implements [tasks.Declarer].
func (k PrivateKey) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Path.Of(k.Path))
	e.Reads = append(e.Reads, owner.Accounts(k.Owner)...)
	return e
}

// Effects implements [tasks.Declarer].
func (c Certificate) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Path.Of(c.Path))
	e.Reads = slices.Concat(e.Reads, tasks.Path.Of(c.Key, c.Issuer, c.IssuerKey), owner.Accounts(c.Owner))
	return e
}
