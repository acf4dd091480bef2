package pacemaker

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/tasks/cib"
)

// Proxy is the haproxy resource, which runs on the node with the VIP. systemd must
// not start its unit.
type Proxy struct {
	ID string // resource id; default "haproxy-resource"

	// Agent is the resource agent for haproxy: "ocf:heartbeat:haproxy", which the haproxy
	// role installs, or "systemd:haproxy"; default "ocf:heartbeat:haproxy".
	Agent string

	Monitor Monitor // health check of haproxy

	// FailureTimeout is how long after its last failure on a node, such as a failed start,
	// haproxy may run there again, in whole seconds; negative means never. Default 5m.
	FailureTimeout time.Duration
}

// Primitive returns the resource.
func (p Proxy) Primitive() cib.Primitive {
	p = p.withDefaults()
	return cib.Primitive{
		ID: p.ID, Agent: p.Agent,
		Meta:       expiring(cib.Values{}, p.FailureTimeout),
		Operations: []cib.Operation{p.Monitor.operation()},
	}
}

func (p Proxy) withDefaults() Proxy {
	p.ID = cmp.Or(p.ID, "haproxy-resource")
	p.Agent = cmp.Or(p.Agent, "ocf:heartbeat:haproxy")
	p.FailureTimeout = cmp.Or(p.FailureTimeout, failureTimeout)
	p.Monitor = p.Monitor.withDefaults()
	return p
}
