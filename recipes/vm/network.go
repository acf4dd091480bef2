package vm

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
)

// Network is an additional network of the lab.
type Network struct {
	Name      string                  // network name, 1 to 12 lower-case letters and digits; required
	NIC       string                  // name of the machines' interface in this network; required
	Addresses map[string]netip.Prefix // static addresses by inventory name; only machines listed here or in DHCP are attached; default: none
	DHCP      []string                `yaml:"dhcp"` // machines that get their address by DHCP; default: none

	Kind    string       // "internal" (default), "hostonly" or "nat"
	Adapter string       // the hypervisor's interface, e.g. vboxnet0; required for hostonly networks, invalid otherwise
	Host    netip.Prefix // the hypervisor's address in a hostonly network; default: the interface's current address
}

// kinds maps the values of Network.Kind to the provider's constants.
var kinds = map[string]lab.Kind{"": lab.Internal, "internal": lab.Internal, "hostonly": lab.HostOnly, "nat": lab.NAT}

// networks returns all networks, starting with the one for hrun_address.
func (p Parameters) networks(machines []inventory.Host) []Network {
	first := Network{Name: "lan", NIC: p.NIC, Addresses: map[string]netip.Prefix{}}
	for _, m := range machines {
		first.Addresses[m.Name] = m.Address
	}
	return append([]Network{first}, p.Networks...)
}

// has returns a machine's address, and whether it is in the network. A zero
// address means DHCP.
func (n Network) has(machine string) (netip.Prefix, bool) {
	address, named := n.Addresses[machine]
	return address, named || slices.Contains(n.DHCP, machine)
}

// described returns the network as the provider takes it.
func (n Network) described() lab.Network {
	return lab.Network{Name: n.Name, NIC: n.NIC, Kind: kinds[n.Kind], Adapter: n.Adapter, Host: n.Host}
}

// wayIn returns the NAT network for forwarding a port to a virtual machine. It
// uses the first free interface of VirtualBox and QEMU after the one for
// hrun_address.
func wayIn(networks []Network) lab.Network {
	taken := map[string]bool{}
	for _, n := range networks {
		parent, _, _ := strings.Cut(n.NIC, ".")
		taken[parent] = true
	}
	for _, slot := range []int{8, 9, 10, 16, 17, 18, 19} {
		if nic := fmt.Sprintf("enp0s%d", slot); !taken[nic] {
			return lab.Network{Name: "nat", NIC: nic, Kind: lab.NAT}
		}
	}
	return lab.Network{Name: "nat", NIC: "enp0s8", Kind: lab.NAT} // the provider refuses so many adapters
}
