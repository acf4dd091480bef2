package health

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/vip"
)

// Ports returns the ports of the frontends that listen on an address, without
// stats pages.
func Ports(address netip.Addr, p haproxy.Proxy) (ports []uint16) {
	for _, l := range p.Listeners() {
		_, served := Served(address, l.Bind)
		if (served || l.Address == address) && !l.Stats && !slices.Contains(ports, l.Port) {
			ports = append(ports, l.Port)
		}
	}
	return ports
}

// Bound returns the VIPs that haproxy binds to explicitly.
func Bound(vips []vip.Address, p haproxy.Proxy) (bound []netip.Addr) {
	for _, l := range p.Listeners() {
		if slices.ContainsFunc(vips, func(a vip.Address) bool { return a.VIP.Addr() == l.Address }) {
			bound = append(bound, l.Address)
		}
	}
	return bound
}

// CheckIPv6 rejects an IPv6 VIP that is not served because "*" means only IPv4 to
// haproxy. The error refers to the given inventory variable.
func CheckIPv6(vips []vip.Address, p haproxy.Proxy, variable string) error {
	wildcard := Ports(netip.IPv4Unspecified(), p)
	for _, a := range vips {
		if address := a.VIP.Addr(); len(wildcard) > 0 && len(Ports(address, p)) == 0 {
			return fmt.Errorf(`the VIP %v is IPv6, but haproxy at *:%d listens only on IPv4: set %s.proxy.bind to "[::]:%[2]d"`, address, wildcard[0], variable)
		}
	}
	return nil
}
