package sshkeys

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/effect"
)

func (k keypair) Effects(got string) effect.Effects {
	p, _ := readPair(got)
	e := effect.Manages(effect.Path.Of(cmp.Or(p.private.At, k.Path), cmp.Or(p.public.At, k.Path+".pub")))
	if p.private.Kind == "" || !p.private.Exists() { // the package of the SSH server makes host keys
		e = effect.With(e, effect.Preempted)
	}
	return e
}
