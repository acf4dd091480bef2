package network

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// What the kernel holds.
const (
	addresses tasks.Kind = "ip address"
	routes    tasks.Kind = "ip route"
)

// Effects implements [tasks.Declarer].
func (a Address) Effects(string) tasks.Effects {
	return effect.Manages(addresses.Of(a.Prefix.Addr().String()))
}

// Effects implements [tasks.Declarer].
func (r Route) Effects(string) tasks.Effects { return effect.Manages(routes.Of(r.To.String())) }
