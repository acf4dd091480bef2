package hapx

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/firewall"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/qdevice"
	"github.com/hrun-dev/hrun/tasks"
)

// arbiter adds the stage that sets up the arbiter. The nodes do not need the extra vote
// while all of them are online.
func (r Recipe) arbiter(p *recipes.Play, nodes []inventory.Host) error {
	if r.Arbiter == "" {
		return nil
	}
	credentials, err := r.credentials(p.Secrets)
	if err != nil {
		return err
	}
	host, _ := p.Inventory.Host(r.Arbiter) // check has seen it
	p.Stage("arbiter", []inventory.Host{host}, firewall.Arbiter{Parameters: r.Firewall, Nodes: nodes, Port: 5403}, qdevice.Arbiter{Cluster: r.Cluster, Credentials: credentials})
	return nil
}

// quorumDevice returns corosync's settings for the arbiter, or nil if there is none.
func (r Recipe) quorumDevice(inv *inventory.Inventory) *corosync.Device {
	host, known := inv.Host(r.Arbiter)
	if !known {
		return nil
	}
	device := r.Device.Device()
	device.Address = host.Address.Addr()
	// The half that has the address keeps it: nothing has to move.
	device.Prefer = fmt.Sprintf(`/bin/sh -c "ip -o address | grep -qF ' %s/'"`, r.VIP.Addr())
	return &device
}

// device adds the stage that connects the nodes to the arbiter. Its restarts need
// all nodes, but not the service, which a later stage may have to repair.
func (r Recipe) device(p *recipes.Play, nodes []inventory.Host, member corosync.Member) error {
	if r.Arbiter == "" {
		return nil
	}
	credentials, err := r.credentials(p.Secrets)
	if err != nil {
		return err
	}
	rolling := pacemaker.Rolling(names(nodes), r.Cluster)
	p.Stage("quorum device", nodes, qdevice.Device{
		Cluster: r.Cluster, Nodes: len(nodes), Settings: *member.Device, Credentials: credentials,
		Rank: rolling.Rank, Healthy: []tasks.Task{pacemaker.Formed(names(nodes), 0)},
	})
	return nil
}

// vote adds the stage that waits for the arbiter. It comes last, so that a dead
// arbiter blocks nothing else.
func (r Recipe) vote(p *recipes.Play, nodes []inventory.Host) {
	if r.Arbiter != "" {
		p.Stage("vote", nodes, qdevice.Voted{})
	}
}

// withoutArbiter is the role of a node in a cluster without an arbiter.
func (r Recipe) withoutArbiter() recipes.Role {
	if r.Arbiter != "" {
		return recipes.RoleFunc(func(*recipes.Host) error { return nil })
	}
	return qdevice.Gone{Unless: pacemaker.Passive}
}

func (r Recipe) credentials(secrets recipes.Secrets) (qdevice.Credentials, error) {
	authority, err := qdevice.Kept(secrets)
	return qdevice.Credentials{Authority: authority, Valid: r.Device.Valid}, err
}

// warnOfEarlyDefaults warns if the device still has the timeouts for the default token, because
// WithDefaults was called before a longer token was set.
func (r Recipe) warnOfEarlyDefaults(p *recipes.Play) {
	usual := Recipe{}.WithDefaults()
	hasUsualTimeouts := r.Device.Timeout == usual.Device.Timeout && r.Device.SyncTimeout == usual.Device.SyncTimeout
	if r.Arbiter == "" || !hasUsualTimeouts || r.Corosync.Token <= usual.Corosync.Token {
		return
	}
	var set Recipe
	_ = binding.Peek(p.Inventory, r.Variable(), &set) // an invalid variable is reported where it is decoded
	if set.Device.Timeout == 0 {
		p.Warn("%s", warning.DerivedDefault.Labelf("%s: the timeouts in device are the defaults for a token of %v, although corosync.token is %v; "+
			"set them in the inventory, or call WithDefaults only after the parameters are set", r.Variable(), usual.Corosync.Token, r.Corosync.Token))
	}
}

// checkArbiter validates the arbiter parameter.
func (r Recipe) checkArbiter(inv *inventory.Inventory, nodes []inventory.Host) error {
	if r.Arbiter == "" {
		return nil
	}
	host, known := inv.Host(r.Arbiter)
	switch {
	case !known:
		return fmt.Errorf("there is no host %s in the inventory", r.Arbiter)
	case slices.ContainsFunc(nodes, func(n inventory.Host) bool { return n.Name == r.Arbiter }):
		return fmt.Errorf("%s is a node of the cluster: the arbiter must be a separate machine", r.Arbiter)
	case slices.Contains(r.Removed, r.Arbiter):
		return fmt.Errorf("%s is listed in removed: it can be the arbiter only after it has left the cluster", r.Arbiter)
	case !host.Address.IsValid():
		return fmt.Errorf("host %s has no hrun_address: set it to the address that the nodes connect to", r.Arbiter)
	case host.Address.Addr() == r.VIP.Addr():
		return fmt.Errorf("host %s uses the VIP as its own address", r.Arbiter)
	case r.Corosync.TwoNode != nil && *r.Corosync.TwoNode:
		return fmt.Errorf("corosync: two_node cannot be used with an arbiter: remove %s.corosync.two_node", r.Variable())
	}
	for _, n := range nodes {
		if n.Address.IsValid() && n.Address.Addr() == host.Address.Addr() {
			return fmt.Errorf("hosts %s and %s have the same address: the arbiter must be a separate machine", r.Arbiter, n.Name)
		}
	}
	return r.Device.Validate()
}
