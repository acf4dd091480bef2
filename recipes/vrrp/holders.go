package vrrp

import (
	"net/netip"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// holders adds the last two stages, which fail unless exactly one node holds each
// VIP, the interfaces are up and the daemons run.
// The retries outlast an election.
func (r Recipe) holders(p *recipes.Play, nodes []inventory.Host, routers []keepalived.Named) {
	top := slices.MaxFunc(routers, func(a, b keepalived.Named) int { return a.Priority - b.Priority })
	patience := recipes.Limits{Tries: 5, Pause: max(r.Router.AdvertInterval, time.Second)}
	p.StageReadOnly("holders", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		own := routers[slices.IndexFunc(routers, func(n keepalived.Named) bool { return n.Host == h.Name })]
		h.Do(link.Up{Host: h.Name, NICs: own.Interfaces()}, health.Spare{Router: health.Router{Look: health.TakesPart(own.Name), Host: h.Name}})
		for _, a := range r.VIPs() {
			one := health.VRRPHolders(a.VIP).Of(nodes)
			one.Unless = health.Share{Look: usual(a.VIP.Addr(), h.Name == top.Host)}
			h.Task(one).Timeout(patience.Timeout).Retry(patience.Tries, patience.Pause)
		}
		return nil
	})).Tags = []string{recipes.Always}
	// If the last stage were read-only, the nodes would be unlocked and probed again.
	p.Stage("service", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(running(h.Name, "haproxy"), running(h.Name, "keepalived"), duplicate.Check{})
		return nil
	})).Tags = []string{recipes.Always}
}

func running(host, unit string) health.Look {
	return health.Look{
		Name:   unit + " runs",
		Script: `state=$(` + sh.Cmd("systemctl", "is-active", unit) + `) || { echo "the unit is ${state:-in an unknown state}"; exit 1; }`,
		Remedy: "check journalctl -u " + unit + " for the cause; then on " + host + ", run: systemctl restart " + unit,
	}
}

// usual passes on the node with the highest priority if it holds the VIP, and on
// the others if they stand by. If it passes everywhere, the nodes need not be
// compared, which saves a round trip.
func usual(vip netip.Addr, top bool) health.Look {
	script := `shown=$(` + sh.Cmd("ip", "-o", "addr", "show", "to", vip.String()) + ") || exit 2\n"
	if top {
		return health.Look{Name: "this node holds " + vip.String(), Script: script + `[ -n "$shown" ]`}
	}
	return health.Look{Name: "this node stands by for " + vip.String(), Script: script + `[ -z "$shown" ] || exit 1
log=$(journalctl --quiet --output=cat --lines=50 --unit=keepalived) || exit 2
case ${log##*Entering } in FAULT*) exit 1 ;; esac`}
}
