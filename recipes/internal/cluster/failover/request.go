package failover

import (
	"net/netip"

	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/outage"
)

// Request returns the client request for a proxy: Path if that is set, or the stats
// page if that is served at the address, or else a TCP connection. It is invalid if
// nothing listens at the address. The proxy must have its defaults applied.
func (p Parameters) Request(address netip.Addr, proxy haproxy.Proxy) outage.Request {
	if port, served := health.Served(address, proxy.Stats.Bind); served && !proxy.NoStats && p.Path == "" {
		return outage.Request{
			URL:  "http://" + netip.AddrPortFrom(address, port).String() + proxy.Stats.Path,
			User: proxy.Stats.User, Password: proxy.Stats.Password, WellKnown: proxy.Stats.WellKnown(),
		}
	}
	for _, l := range proxy.Listeners() {
		port, served := health.Served(address, l.Bind)
		if !served || l.Stats {
			continue
		}
		at := netip.AddrPortFrom(address, port).String()
		if p.Path != "" {
			return outage.Request{URL: "https://" + at + p.Path}
		}
		return outage.Request{Address: at}
	}
	return outage.Request{}
}
