package health

import (
	"cmp"
	"time"
)

// Parameters configure the health checks of a verify recipe. Zero fields take
// their defaults.
type Parameters struct {
	// Backends is how many servers must pass haproxy's health checks: "all", "any" or
	// "none"; default "all". Servers that are down are always listed.
	Backends string

	// From is the host that sends client requests to the VIP. It needs curl, and bash
	// or nc. Default: the bastion that all nodes share, or else the control node.
	From string

	Full   int           // usage, in percent, at which a file system is reported as full; default 90
	Clocks time.Duration // maximum offset between the nodes' clocks, in whole seconds; default 5s
}

// WithDefaults returns a copy with defaults in place of zero fields, except From,
// whose default depends on the inventory.
func (p Parameters) WithDefaults() Parameters {
	p.Backends = cmp.Or(p.Backends, "all")
	p.Full = cmp.Or(p.Full, 90)
	p.Clocks = cmp.Or(p.Clocks, 5*time.Second)
	return p
}
