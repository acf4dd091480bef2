package haproxy

import (
	"net/netip"
	"slices"
	"strings"
)

// FallbackSuffix ends the name of a server's fallback: a backup server that keeps
// the address that the node's own resolver returned at startup.
//
// haproxy drops a server once DNS lookups have failed for a while, even if its name
// is in /etc/hosts. Most networks do not have the default name server, so with that
// one, each server that is given by name gets a fallback.
const FallbackSuffix = ".fallback"

func (p Proxy) needsFallback(s Server) bool {
	return s.hostName() != "" && slices.Equal(p.Nameservers, defaultNameservers()) && strings.Contains(p.InitAddress, "libc")
}

// resolverOptions returns the DNS arguments of a server line.
func (p Proxy) resolverOptions(s Server) string {
	var d directives
	d.addIf(len(p.Nameservers) > 0, "resolvers dns")
	d.addIf(p.needsFallback(s), "resolve-opts allow-dup-ip")
	return d.inline()
}

// hostName returns the host of Address, or "" if that is an IP address.
func (s Server) hostName() string {
	host := s.Address[:max(0, strings.LastIndexByte(s.Address, ':'))]
	if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return ""
	}
	return host
}
