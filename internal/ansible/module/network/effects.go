package network

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/transfer"
)

// Effects are complete only for a GET that is yet to be sent. Another request may change anything
// that the server controls, and a response may depend on any host.
func (e exchange) Effects(string) effect.Effects {
	all := effect.Manages(e.Into.Files(e.Request))
	safe := e.Request.Method == "GET" || e.Request.Method == "HEAD"
	if e.ReadOnly || !safe {
		all = effect.Manages(all.Alters, effect.Undeclared.Of(e.String()))
	}
	if safe {
		all = effect.With(all, effect.Confined)
	}
	all.Reads = slices.Concat(all.Reads, login.Resources(effect.Path, e.Creates), login.Resources(effect.Path, e.Removes))
	all.Alters = slices.Concat(all.Alters, login.Resources(effect.Path, e.Creates), login.Resources(effect.Path, e.Removes))
	return all
}

func (g checkout) Effects(got string) effect.Effects {
	e := effect.Manages(
		login.Resources(effect.Tree, cmp.Or(parseRepository(got).dest, g.Dest)),
		login.Resources(effect.Tree, g.GitDir), login.Resources(effect.Path, g.Archive))
	e.Reads = slices.Concat(e.Reads, transfer.OnHost(effect.Tree, g.Repo))
	return e
}
