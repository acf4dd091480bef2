package inventory

import (
	"net"
	"strconv"
	"strings"
)

// Bastion resolves an entry of [Connection.Via] to an inventory host, falling back to
// [ParseBastion].
func (inv *Inventory) Bastion(hop string) (Host, bool) {
	if h, ok := inv.Host(hop); ok {
		return h, true
	}
	return ParseBastion(hop)
}

// ParseBastion parses [user@]host[:port], with IPv6 addresses in brackets, and reports
// whether it is valid. The whole string becomes the name, so a different user or port is
// a different bastion.
func ParseBastion(hop string) (Host, bool) {
	h := Host{Name: hop}
	c := &h.Connection
	at := strings.LastIndexByte(hop, '@')
	if at >= 0 {
		c.User = hop[:at]
	}
	c.Address = hop[at+1:]
	if host, port, err := net.SplitHostPort(c.Address); err == nil {
		n, err := strconv.ParseUint(port, 10, 16)
		if err != nil || n == 0 {
			return Host{}, false
		}
		c.Address, c.Port = host, int(n)
	} else {
		c.Address = strings.TrimSuffix(strings.TrimPrefix(c.Address, "["), "]")
	}
	return h, c.Address != "" && at != 0 && !strings.ContainsAny(c.Address, " \t,/'\"%[]")
}
