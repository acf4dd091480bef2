package vrrp

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/alert"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/backends"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/supervise"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/recipes/vip"
)

// first is the priority of the first node, unless it is given.
const first = 101

// variables are a node's host variables.
type variables struct {
	Interface string
	Priority  int
	State     string
}

// own reads a node's variables, with defaults from its position in the group.
func (r Recipe) own(n inventory.Host, place int) (v variables, err error) {
	v = variables{Interface: r.NIC, Priority: first - place}
	err = errors.Join(
		n.Decode("vrrp_interface", &v.Interface),
		n.Decode("vrrp_priority", &v.Priority),
		n.Decode("vrrp_state", &v.State),
	)
	if v.State != "" && v.State != "MASTER" && v.State != "BACKUP" {
		err = errors.Join(err, fmt.Errorf("host %s: vrrp_state %q, want MASTER or BACKUP", n.Name, v.State))
	}
	if v.Priority < 1 || v.Priority > 254 {
		err = errors.Join(err, fmt.Errorf("host %s: priority %d, want 1 to 254", n.Name, v.Priority))
	}
	return v, err
}

// Routers returns each node's router, in node order, or all configuration errors.
// If Auth is not set, the routers have no password.
func (r Recipe) Routers(nodes []inventory.Host) ([]keepalived.Named, error) {
	r = r.Settled()
	var faults *multierror.Error
	all := make([]variables, len(nodes))
	highest, lowest := 0, 254
	for i, n := range nodes {
		var err error
		all[i], err = r.own(n, i)
		if err != nil {
			faults = multierror.Append(faults, err)
		}
		highest, lowest = max(highest, all[i].Priority), min(lowest, all[i].Priority)
	}
	if err := faults.ErrorOrNil(); err != nil {
		return nil, err
	}
	routers := make([]keepalived.Named, len(nodes))
	for i, n := range nodes {
		router := r.Router
		router.Interface, router.Priority = cmp.Or(r.PeerNIC, all[i].Interface), all[i].Priority
		if router.Interface != all[i].Interface {
			router.VIPInterface = all[i].Interface
		}
		router.Extra = slices.Concat(router.Extra, vip.All(vip.Address{NIC: all[i].Interface}, r.Addresses)[1:])
		if !router.NoPreempt && lowest > 1 { // otherwise a lower priority moves nothing
			router.ExtraWeight = lowest - highest - 1
		}
		router.Auth, router.VIPs = r.Auth, append(router.VIPs, r.VIP)
		router.Scripts = slices.Concat(r.tracked(), r.weighted(highest-lowest), router.Scripts)
		if !r.Alert.IsZero() {
			router.Notify = alert.KeepalivedProgram
		}
		top := all[i].Priority == highest
		router.Preferred = top && !router.NoPreempt
		state := cmp.Or(all[i].State, map[bool]string{true: "MASTER", false: "BACKUP"}[router.Preferred])
		if state == "MASTER" {
			router.State = keepalived.Master
		}
		if r.Unicast {
			router.UnicastSource = n.Address.Addr()
			for _, other := range slices.Concat(nodes[:i], nodes[i+1:]) {
				router.UnicastPeers = append(router.UnicastPeers, other.Address.Addr())
			}
		}
		routers[i] = keepalived.Named{Host: n.Name, Router: router}
	}
	return routers, keepalived.Agree(routers)
}

// tracked returns the checks that a node must pass to hold the VIP.
func (r Recipe) tracked() []keepalived.Script {
	tracked := []keepalived.Script{{Name: "haproxy", Command: liveness.CheckPath, Package: "procps"}}
	if r.Gateway.IsValid() {
		tracked = append(tracked, keepalived.Reaches(r.Gateway))
	}
	return tracked
}

// weighted returns the scripts that at most lower a node's priority, given the largest
// difference between two priorities. A master that reloads with a new script keeps the
// VIPs only if it has a weight, so even the heartbeat has one.
func (r Recipe) weighted(gap int) []keepalived.Script {
	if r.NoSupervision {
		return nil
	}
	const heaviest = 253
	heartbeat := keepalived.Script{Name: supervise.ScriptPrefix + "heartbeat", Command: supervise.HeartbeatPath, Fall: 10, Rise: 1}
	if gap >= heaviest { // no weight could move the VIPs
		return []keepalived.Script{heartbeat}
	}
	// Backends count for more than the interfaces of all additional VIPs together.
	heartbeat.Weight = -min((gap+1)*len(link.Of(r.VIPs())), heaviest)
	lowers := func(name string, states ...string) keepalived.Script {
		command := supervise.BackendsPath + " " + strings.Join(states, " ")
		return keepalived.Script{Name: supervise.ScriptPrefix + name, Command: command, Rise: 1, Weight: heartbeat.Weight}
	}
	return []keepalived.Script{
		heartbeat,
		lowers("backends", supervise.Lost, supervise.None, supervise.Regained),
		lowers("backends_standby", supervise.None, supervise.Regained),
	}
}

// nics returns the interfaces of a node's VIPs.
func (r Recipe) nics(n inventory.Host) []string {
	v, _ := r.own(n, 0) // Routers reports the error
	return link.Of(vip.All(vip.Address{NIC: v.Interface}, r.Addresses))
}

// routerRole installs keepalived, and what watches over it.
func (r Recipe) routerRole(routers []keepalived.Named) recipes.Role {
	watcher := supervise.Backends{VIP: r.VIP.Addr(), Reach: backends.Watched(r.Proxy).Program()}
	var vips []netip.Addr
	for _, a := range r.VIPs() {
		vips = append(vips, a.VIP.Addr())
	}
	return of(routers, func(n keepalived.Named) recipes.Role {
		return recipes.RoleFunc(func(h *recipes.Host) error {
			kept := link.Kept{NICs: r.nics(h.Host), Fragile: r.VIP.Addr()}
			if r.NoSupervision {
				return errors.Join(kept.On(h), supervise.Unsupervised{Router: unhurried(n)}.On(h))
			}
			supervised := supervise.Keepalived{Router: unhurried(n), VIPs: vips, Interface: n.Interface, ScriptUser: r.Router.WithDefaults().ScriptUser}
			return errors.Join(kept.On(h), watcher.On(h), supervised.On(h))
		})
	})
}
