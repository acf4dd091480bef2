package corosync

import (
	"encoding/hex"
	"net/netip"
	"slices"
	"strings"
)

// sockets has the UDP ports that corosync listens on, by address.
type sockets map[netip.Addr][]string

// add takes the address and the port from a line of loaded.CorosyncSockets.
func (s sockets) add(printed string) {
	digits, port, _ := strings.Cut(printed, " ")
	raw, err := hex.DecodeString(digits)
	address, ok := netip.AddrFromSlice(raw)
	if err == nil && ok {
		s[address] = append(s[address], port)
	}
}

// port returns the port that a link really uses, since a reload changes only the one that cmap
// shows. A difference restarts the cluster, so cmap is believed unless corosync has sockets on
// the link's address, and none of them has that port.
func (s sockets) port(nodes []map[string]string, link, shown string) string {
	for _, n := range nodes {
		address, err := netip.ParseAddr(n["ring"+link+"_addr"])
		ports := s[address]
		if err == nil && len(ports) > 0 && !slices.Contains(ports, shown) {
			return ports[0]
		}
	}
	return shown
}
