package hapx

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/alert"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/instance"
	"github.com/hrun-dev/hrun/recipes/preflight"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The agents that can run haproxy: the one that the role haproxy installs, and
// systemd. The role could not reload what another one runs.
const (
	ownAgent     = "ocf:heartbeat:haproxy"
	systemdAgent = "systemd:haproxy"
)

var hostName = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)

// WithDefaults returns a copy with defaults in place of zero fields. The timeouts of Device
// are derived from Corosync.Token, so call it after you have set or decoded the parameters.
func (r Recipe) WithDefaults() Recipe {
	r.Cluster = cmp.Or(r.Cluster, r.Instance, "haproxy-cluster")
	if !r.VIP.IsValid() && r.Instance == "" {
		r.VIP = netip.MustParsePrefix(instance.HapxVIP)
	}
	r.NIC = cmp.Or(r.NIC, "enp0s3.41")
	r.Corosync = r.Corosync.WithDefaults()
	r.Proxy = r.Proxy.WithDefaults()
	r.Pacemaker = r.Pacemaker.WithDefaults()
	r.Clock = cmp.Or(r.Clock, preflight.ClockWithin)
	r.Device = r.Device.WithDefaults(r.Corosync.Token)
	r.Kubeadm.Endpoint = r.Kubeadm.WithDefaults()
	r.Verify = r.Verify.WithDefaults()
	r.Failover = r.Failover.WithDefaults()
	r.Upgrade = r.Upgrade.WithDefaults()
	if r.Packages == nil {
		r.Packages = []string{"curl"}
	}
	return r
}

// check reports the errors that can be found without contacting the nodes.
func (r Recipe) check(p *recipes.Play, nodes []inventory.Host) error {
	inv, vips := p.Inventory, r.VIPs()
	if err := cmp.Or(instance.CheckName(r.Instance), vip.Check(vips), alert.Check(r.Alert)); err != nil {
		return err
	}
	var faults *multierror.Error
	fault := func(wrong bool, format string, args ...any) {
		if wrong {
			faults = multierror.Append(faults, fmt.Errorf(format, args...))
		}
	}
	fault(len(nodes) < 2, "a cluster needs at least two nodes, but the group %s has %d", r.GroupName(), len(nodes))
	for _, name := range r.Removed {
		fault(!hostName().MatchString(name), "removed: %q is not a valid host name", name)
	}
	for _, n := range nodes {
		if !n.Address.IsValid() {
			fault(true, "host %s has no hrun_address: set it to the address that its peers connect to", n.Name)
			continue
		}
		for _, a := range vips {
			fault(!vip.Within(a.VIP, n.Address) && !vip.Within(a.VIP, r.VIPNetworks...),
				"the VIP %v is not in the network of host %s, %v: if that is intended, add its network to vip_networks", a.VIP, n.Name, n.Address)
			fault(a.VIP.Addr() == n.Address.Addr(), "the VIP %v is the address of host %s", a.VIP, n.Name)
		}
	}
	faults = multierror.Append(faults, r.checkOthers(p, nodes), instance.CheckDomain(r.Domain), health.CheckIPv6(vips, r.Proxy, r.Variable()))
	for _, name := range slices.Sorted(maps.Keys(r.NodeIDs)) {
		host, known := inv.Host(name)
		fault(!known || !slices.Contains(host.Groups, r.GroupName()), "node_ids: there is no host %s in the group %s", name, r.GroupName())
	}
	if err := r.checkArbiter(inv, nodes); err != nil {
		fault(true, "arbiter: %w", err)
	}
	fault(r.Clock > 0 && r.Clock%time.Second != 0, "clock: %v is not a whole number of seconds", r.Clock)
	agent := r.Pacemaker.Proxy.Agent
	fault(agent != ownAgent && agent != systemdAgent, "the agent %q cannot be used, want %s or %s", agent, ownAgent, systemdAgent)
	return faults.ErrorOrNil()
}

func (r Recipe) authkey(s recipes.Secrets) (sh.Secret, error) {
	if s == nil {
		return sh.Secret{}, errors.New("auth_key is not set, and there is no secret store for a generated key")
	}
	return s.Secret(instance.Qualify("corosync-authkey", r.Instance), keySize)
}
