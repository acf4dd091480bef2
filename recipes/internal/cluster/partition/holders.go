package partition

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/vip"
)

// HoldersTask is the name of the check of [Holders] in a run's output.
const HoldersTask = "each VIP has exactly one holder"

// Holders compares the addresses on the nodes' interfaces, whatever their daemons say.
type Holders struct {
	Nodes   []inventory.Host
	Removed []inventory.Host // they may be off, but must hold nothing
	VIPs    []vip.Address
}

// Stage adds the check as a read-only stage. It belongs after the one in which each node
// compares its own addresses with pacemaker's status. While all nodes are members and do
// that, they share that status, so the check needs no round trip of its own.
func (c Holders) Stage(p *recipes.Play) {
	check := recipes.Deferred{
		Name: HoldersTask, From: slices.Concat(c.Nodes, c.Removed), Source: showAddresses,
		Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
			// Check mode reports an error here as waiting for the planned changes.
			return recipes.Resolved{Task: health.Verdict{Name: HoldersTask}}, c.judge(answers).Err()
		},
	}
	if len(c.Removed) == 0 {
		check.Unless = agreeing{allOf(c.Nodes)}
	}
	once(p, "holders", c.Nodes, check, 3)
}

// agreeing is in sync if all nodes are members, and none is outside the run's limit.
type agreeing struct{ whole }

// Joint tells the runner that one node's result proves nothing.
func (agreeing) Joint() {}

func (c Holders) judge(answers []recipes.Answer) (faults health.Faults) {
	var views []view
	complete := true
	for _, a := range answers {
		switch {
		case a.Err == nil:
			v := parse(a.Host, a.Printed)
			views = append(views, v)
			complete = complete && len(v.addresses) > 0 // every host has some address
		case slices.ContainsFunc(c.Removed, func(h inventory.Host) bool { return h.Name == a.Host }):
		case a.Unasked:
			complete = false
		default:
			complete = false
			faults.Add(a.Err.Error(), "")
		}
	}
	for _, a := range c.VIPs {
		address := a.VIP.Addr()
		switch names := holders(views, address); {
		case len(names) > 1:
			faults.Add(fmt.Sprintf("%d nodes hold %v, %s (split-brain)", len(names), address, strings.Join(names, " and ")),
				"apply the recipe hapx to all nodes of this cluster; on a node that has left it, remove the address with ip address del")
		case len(names) == 0 && complete:
			faults.Add(health.Nobody(address, nil), "crm_mon -1 --inactive on a node shows the cause; fix it, and apply again")
		}
	}
	return faults
}

// holders returns the hosts that have the address.
func holders(views []view, address netip.Addr) (names []string) {
	for _, v := range views {
		if slices.Contains(v.addresses, address) {
			names = append(names, v.host)
		}
	}
	return names
}
