package inventory

import (
	"net"
	"strconv"
	"strings"
)

// Bastion returns the host that an entry of [Connection.Via] stands for: a host of the
// inventory, or else what [ParseBastion] makes of it.
func (inv *Inventory) Bastion(hop string) (Host, bool) {
	if h, ok := inv.Host(hop); ok {
		return h, true
	}
	return ParseBastion(hop)
}

// ParseBastion reads [user@]host[:port]; a host with colons stands in brackets.
// All of it is the name: another user or port is another bastion. It reports whether
// the text has that form.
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
