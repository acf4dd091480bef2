package vm

import (
	"cmp"
	"fmt"
	"maps"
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
	Addresses map[string]netip.Prefix // static addresses by inventory name; default: none
	DHCP      []string                `yaml:"dhcp"` // machines that get their address by DHCP; default: none

	Kind    string       // "internal", "hostonly" or "nat"; default "internal"
	Adapter string       // the hypervisor's interface, e.g. vboxnet0; required for hostonly networks, invalid otherwise
	Host    netip.Prefix // the hypervisor's address in a hostonly network; default: the interface's current address

	Unaddressed []string // machines whose interface is up but has no address, for example to carry only a VIP; default: none
}

// kinds maps the values of Network.Kind to the provider's constants.
var kinds = map[string]lab.Kind{"": lab.Internal, "internal": lab.Internal, "hostonly": lab.HostOnly, "nat": lab.NAT}

// defaultNetwork is the name of the network of [Parameters.NIC].
const defaultNetwork = "lan"

// networks returns all networks, starting with the default one.
func (p Parameters) networks() []Network {
	return append([]Network{{Name: defaultNetwork, NIC: p.NIC}}, p.Networks...)
}

// members returns the machines that the network lists.
func (n Network) members() []string {
	return slices.Concat(slices.Sorted(maps.Keys(n.Addresses)), n.DHCP, n.Unaddressed)
}

// Links returns a machine's interfaces in the lab's networks, starting with the one
// for its hrun_address. It fails if the host's vm_machine variable is invalid.
func (p Parameters) Links(host inventory.Host) ([]lab.Link, error) {
	is, err := p.Particular(host)
	if err != nil {
		return nil, err
	}
	if !p.hasNetwork(is.network()) {
		return nil, fmt.Errorf("vm: machine %s: network: there is no network %s", host.Name, is.Network)
	}
	return p.withDefaults().links(host, is), nil
}

func (p Parameters) hasNetwork(name string) bool {
	return slices.ContainsFunc(p.networks(), func(n Network) bool { return n.Name == name })
}

// network returns the name of the network of the machine's hrun_address.
func (m Machine) network() string { return cmp.Or(m.Network, defaultNetwork) }

func (p Parameters) links(host inventory.Host, is Machine) []lab.Link {
	var all []lab.Link
	for _, n := range p.networks() {
		k := lab.Link{Network: n.described(), MAC: is.MACs[n.Name]}
		switch {
		case n.Name == is.network():
			k.Address = host.Address
			all = slices.Insert(all, 0, k)
		case slices.Contains(n.members(), host.Name):
			k.Address, k.Unaddressed = n.Addresses[host.Name], slices.Contains(n.Unaddressed, host.Name)
			all = append(all, k)
		}
	}
	return all
}

// linkTo returns the index of the first link whose subnet contains an address, or -1.
func linkTo(links []lab.Link, address netip.Addr) int {
	return slices.IndexFunc(links, func(k lab.Link) bool { return k.Address.Contains(address) })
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
