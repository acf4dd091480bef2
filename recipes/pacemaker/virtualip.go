package pacemaker

import (
	"cmp"
	"fmt"
	"net/netip"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/cib"
)

// VirtualIP is an address that one node holds at a time. The agent
// ocf:heartbeat:IPaddr2 adds it to an interface.
type VirtualIP struct {
	ID      string       // resource id; default "virtual-ip-resource"
	Address netip.Prefix `yaml:"-"` // the address and the length of its network's prefix, e.g. 192.168.4.20/27
	NIC     string       `yaml:"-"` // interface for the VIP; if empty, the routing table decides

	MigrationThreshold Score   // failures on a node before the VIP moves away, "0" for never; default "2"
	Monitor            Monitor // health check of the VIP

	// FailureTimeout is how long after its last failure on a node the VIP may run there
	// again, in whole seconds; negative means never. Default 1m.
	FailureTimeout time.Duration
}

// Primitive returns the resource. It fails if the address is missing or not a host
// address, or if the threshold is invalid.
func (v VirtualIP) Primitive() (cib.Primitive, error) {
	v = v.withDefaults()
	if err := v.check(); err != nil {
		return cib.Primitive{}, err
	}
	params := cib.Values{"ip": v.Address.Addr().String(), "cidr_netmask": strconv.Itoa(v.Address.Bits())}
	if broadcast, ok := vip.Broadcast(v.Address); ok {
		params["broadcast"] = broadcast.String()
	}
	if v.Address.Addr().Is6() { // a failed node holds the address until this one has it, and would defend it
		params["nodad"] = "true"
	}
	if v.NIC != "" {
		params["nic"] = v.NIC
	}
	return cib.Primitive{
		ID:         v.ID,
		Agent:      "ocf:heartbeat:IPaddr2",
		Params:     params,
		Meta:       expiring(cib.Values{"migration-threshold": string(v.MigrationThreshold)}, v.FailureTimeout),
		Operations: []cib.Operation{v.Monitor.operation()},
	}, nil
}

func (v VirtualIP) check() error {
	address := v.Address.Addr()
	broadcast, isIPv4Network := vip.Broadcast(v.Address)
	switch {
	case !v.Address.IsValid():
		return fmt.Errorf("virtual address %v: it needs an address and a prefix length, such as 192.168.4.20/27", v.Address)
	case address.Is4In6():
		return fmt.Errorf("virtual address %v: write it as an IPv4 address", v.Address)
	case address.IsUnspecified(), address.IsLoopback(), address.IsMulticast():
		return fmt.Errorf("virtual address %v is not the address of a host", v.Address)
	case isIPv4Network && (address == broadcast || address == v.Address.Masked().Addr()):
		return fmt.Errorf("virtual address %v is the network address or the broadcast address", v.Address)
	case address.Is6() && v.Address.Bits() < 127 && address == v.Address.Masked().Addr():
		return fmt.Errorf("virtual address %v is the subnet-router anycast address (RFC 4291, 2.6.1)", v.Address)
	}
	if err := v.MigrationThreshold.check(); err != nil || v.MigrationThreshold[0] == '-' {
		return fmt.Errorf("migration threshold %q is not a number of failures", v.MigrationThreshold)
	}
	return nil
}

func (v VirtualIP) withDefaults() VirtualIP {
	v.ID = cmp.Or(v.ID, "virtual-ip-resource")
	v.MigrationThreshold = cmp.Or(v.MigrationThreshold, "2")
	v.FailureTimeout = cmp.Or(v.FailureTimeout, time.Minute)
	v.Monitor = v.Monitor.withDefaults()
	return v
}
