package lab

import "net/netip"

// Network connects machines.
type Network struct {
	Name string // lower-case letters and digits, at most 12

	// NIC is the name of the machines' interface, at most 15 bytes. In a virtual
	// machine, "enp0s3.41" is VLAN 41 on enp0s3; in a container it is a plain
	// interface with that name.
	NIC string

	Kind    Kind
	Adapter string       // of a HostOnly network: the hypervisor's interface, e.g. vboxnet0
	Host    netip.Prefix // of a HostOnly network: the hypervisor's address in it
}

// Kind determines what a network reaches besides the machines.
type Kind int

// Network kinds. Internal is isolated, HostOnly reaches the hypervisor, and NAT
// reaches whatever the hypervisor can.
const (
	Internal Kind = iota
	HostOnly
	NAT
)

// Link is a machine's interface in a network.
type Link struct {
	Network Network
	MAC     string       // as 52:54:00:12:34:56; empty: one that is derived from the names
	Address netip.Prefix // the zero value: by DHCP, unless Unaddressed is set

	Unaddressed bool // the interface is up, but has no address
}
