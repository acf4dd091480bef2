package haproxy

import (
	"net/netip"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
)

// Listener is a TCP port on which haproxy accepts connections.
type Listener struct {
	Frontend string     // name of the section
	Bind     string     // ADDRESS:PORT, in haproxy's notation
	Address  netip.Addr // 0.0.0.0 for "*"; zero for a host name
	Port     uint16
	Stats    bool // the section serves only a stats page
}

// Listeners returns all TCP listeners in the order of the configuration, including
// those of snippets and of Config. It omits addresses that depend on environment
// variables. If File is set, call [Proxy.Load] first.
func (p Proxy) Listeners() []Listener { return listeners(p.sections()) }

func listeners(sections []proxyconf.Section) (all []Listener) {
	for _, s := range sections {
		if s.Kind != "frontend" && s.Kind != "listen" {
			continue
		}
		stats := s.Has("stats") && !s.Has("server", "server-template", "default_backend", "use_backend")
		for _, args := range s.Lines["bind"] {
			for address := range strings.SplitSeq(args[0], ",") {
				for _, l := range parseBind(address) {
					l.Frontend, l.Stats = s.Name, stats
					all = append(all, l)
				}
			}
		}
	}
	return all
}

// parseBind returns a listener for each port of [FAMILY@]ADDRESS:PORT[-PORT].
func parseBind(bind string) (all []Listener) {
	family, rest, found := strings.Cut(bind, "@")
	if found && !strings.HasPrefix(family, "ipv") && !strings.HasPrefix(family, "tcp") {
		return nil
	} else if found {
		bind = rest
	}
	colon := strings.LastIndexByte(bind, ':')
	if colon < 0 || strings.ContainsAny(bind, "$/") {
		return nil
	}
	host := bind[:colon]
	address, _ := netip.ParseAddr(strings.Trim(host, "[]")) // zero for a name
	if host == "" || host == "*" {
		address = netip.IPv4Unspecified()
		if found && strings.HasSuffix(family, "6") {
			host, address = "[::]", netip.IPv6Unspecified()
		}
	}
	from, to, isRange := strings.Cut(bind[colon+1:], "-")
	if !isRange {
		to = from
	}
	first, errFirst := strconv.ParseUint(from, 10, 16)
	last, errLast := strconv.ParseUint(to, 10, 16)
	if errFirst != nil || errLast != nil {
		return nil
	}
	for port := first; port <= last; port++ {
		all = append(all, Listener{Bind: host + ":" + strconv.FormatUint(port, 10), Address: address, Port: uint16(port)})
	}
	return all
}
