package vip

import (
	"net/netip"
	"slices"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sysctl"
)

// Kernel is the role that sets the kernel parameters that a node's VIPs need.
type Kernel struct {
	VIPs  []Address
	Bound []netip.Addr // VIPs that a service binds to while the node may not hold them
}

// On allows non-local binding, and keeps the kernel from deleting all VIPs of an
// IPv4 subnet together with the first one.
func (k Kernel) On(h *recipes.Host) error {
	if slices.ContainsFunc(k.Bound, netip.Addr.Is4) {
		h.Do(sysctl.Value{Key: "net.ipv4.ip_nonlocal_bind", Value: "1"})
	}
	if slices.ContainsFunc(k.Bound, netip.Addr.Is6) {
		h.Do(sysctl.Value{Key: "net.ipv6.ip_nonlocal_bind", Value: "1"})
	}
	for i, a := range k.VIPs {
		if a.VIP.Addr().Is4() && slices.ContainsFunc(k.VIPs[:i], func(b Address) bool { return b.VIP.Masked() == a.VIP.Masked() }) {
			h.Do(sysctl.Value{Key: "net.ipv4.conf.all.promote_secondaries", Value: "1"})
			break
		}
	}
	return nil
}
