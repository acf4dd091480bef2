package pacemaker

import (
	"cmp"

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
}

// Primitive returns the resource.
func (p Proxy) Primitive() cib.Primitive {
	p = p.withDefaults()
	return cib.Primitive{ID: p.ID, Agent: p.Agent, Operations: []cib.Operation{p.Monitor.operation()}}
}

func (p Proxy) withDefaults() Proxy {
	p.ID = cmp.Or(p.ID, "haproxy-resource")
	p.Agent = cmp.Or(p.Agent, "ocf:heartbeat:haproxy")
	p.Monitor = p.Monitor.withDefaults()
	return p
}
