package vm

import (
	"fmt"
	"net"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
)

var hostName = lazyregexp.New(`^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$`)

// machineCheck collects errors in the settings of machines.
type machineCheck struct {
	Parameters
	hypervisor inventory.Host
	machines   []inventory.Host
	particular map[string]Machine
	faults     *multierror.Error
	taken      map[string]string // owner of each address, MAC and port
}

// checkMachines returns all errors that prevent creating the machines.
func (p Parameters) checkMachines(machines []inventory.Host, particular map[string]Machine, hypervisor inventory.Host) error {
	c := machineCheck{Parameters: p, hypervisor: hypervisor, machines: machines, particular: particular, taken: map[string]string{}}
	for _, m := range machines {
		c.name(m)
		c.login(m)
		c.way(m)
		c.links(m)
		c.resources(m)
	}
	for _, n := range p.Networks {
		if n.Host.IsValid() {
			c.take("hypervisor", "address", n.Host.Addr().String())
		}
		c.members(n)
	}
	return c.faults.ErrorOrNil()
}

func (c *machineCheck) fault(m, format string, args ...any) {
	c.faults = multierror.Append(c.faults, fmt.Errorf("vm: machine %s: "+format, append([]any{m}, args...)...))
}

// take assigns a unique value to a machine, and reports duplicates.
func (c *machineCheck) take(m, what, value string) {
	if other, taken := c.taken[what+value]; taken {
		c.fault(m, "its %s %s is already used by %s", what, value, other)
		return
	}
	c.taken[what+value] = m
}

// members checks that every member of a network is one of the machines.
func (c *machineCheck) members(n Network) {
	for _, name := range n.members() {
		if !slices.ContainsFunc(c.machines, func(m inventory.Host) bool { return m.Name == name }) {
			c.fault(name, "it is in network %s, but not in the group machines", n.Name)
		}
		if c.particular[name].Network == n.Name {
			c.fault(name, "its hrun_address is in network %s, which must not list it again", n.Name)
		}
	}
	for _, name := range n.Unaddressed {
		if _, static := n.Addresses[name]; static || slices.Contains(n.DHCP, name) {
			c.fault(name, "it is listed as unaddressed in network %s, but also gets an address there", n.Name)
		}
	}
}

func (c *machineCheck) name(m inventory.Host) {
	if !hostName().MatchString(m.Name) || m.Name == "net" {
		c.fault(m.Name, "invalid name; use at most 40 lower-case letters, digits and dashes (\"net\" is reserved)")
	}
	if m.Name == c.hypervisor.Name {
		c.fault(m.Name, "it is the hypervisor; remove it from the group machines")
	}
}

// login checks that hrun will be able to log in and verify the host key.
func (c *machineCheck) login(m inventory.Host) {
	if m.Connection.User == "" {
		c.fault(m.Name, "it has no login user; set ansible_user")
	}
	if m.Connection.Authority == "" && c.Key == "" {
		c.fault(m.Name, "no key could log in; set hrun_ssh_ca: ssh-ca on the host, or set vm.key")
	}
	if len(m.Connection.KnownHosts) == 0 || !path.IsAbs(m.Connection.KnownHosts[0]) {
		c.fault(m.Name, "it has no known_hosts file for its host key; set ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts")
	}
}

// way checks how the machine is reached.
func (c *machineCheck) way(m inventory.Host) {
	address, err := netip.ParseAddr(m.Connection.Address)
	if err != nil || !address.IsLoopback() {
		return
	}
	port := forward(m, c.hypervisor.Name)
	via := m.Connection.Via
	switch {
	case len(via) > 0 && via[len(via)-1] != c.hypervisor.Name:
		c.fault(m.Name, "via %[2]s, the address %[3]s reaches %[2]s itself; remove ansible_host", via[len(via)-1], address)
	case len(via) == 0 && c.hypervisor.Connection.Kind != inventory.Local:
		c.fault(m.Name, "%s is the control node, but the port is forwarded on %s; set hrun_via: %s", address, c.hypervisor.Name, c.hypervisor.Name)
	case port == 0:
		c.fault(m.Name, "it has no forwarded port on %s; set ansible_port", address)
	default:
		c.take(m.Name, "port", fmt.Sprintf("%d of 127.0.0.1", port))
	}
}

func (c *machineCheck) links(m inventory.Host) {
	if !m.Address.IsValid() {
		c.fault(m.Name, "it has no address; set hrun_address, such as 192.168.4.21/27")
	}
	is := c.particular[m.Name]
	if !c.hasNetwork(is.network()) {
		c.fault(m.Name, "network: there is no network %s", is.Network)
	}
	links := c.Parameters.links(m, is)
	for _, k := range links {
		if address := k.Address; address.IsValid() {
			c.take(m.Name, "address", address.Addr().String())
			if !address.IsSingleIP() && address.Bits() != address.Addr().BitLen()-1 && address == address.Masked() {
				c.fault(m.Name, "its address %s is the network address of %s", address, k.Network.Name)
			}
		}
	}
	for _, alias := range is.Aliases {
		c.take(m.Name, "address", alias.Addr().String())
		if linkTo(links, alias.Addr()) < 0 {
			c.fault(m.Name, "aliases: %s is not in any of its subnets", alias)
		}
	}
	if is.Gateway.IsValid() && linkTo(links, is.Gateway) < 0 {
		c.fault(m.Name, "gateway: %s is not in any of its subnets", is.Gateway)
	}
	for network, mac := range is.MACs {
		parsed, err := net.ParseMAC(mac)
		switch {
		case network != "nat" && !c.hasNetwork(network):
			c.fault(m.Name, "macs: there is no network %s", network)
		case err != nil || len(parsed) != 6 || strings.Contains(mac, "."):
			c.fault(m.Name, "macs: %s is not a hardware address, such as 08:00:27:12:34:56", mac)
		case parsed[0]&1 != 0:
			c.fault(m.Name, "macs: %s is a multicast address", mac)
		default:
			c.take(m.Name, "hardware address", parsed.String())
		}
	}
}

func (c *machineCheck) resources(m inventory.Host) {
	is := c.particular[m.Name]
	if is.CPUs < 1 || is.CPUs > 64 {
		c.fault(m.Name, "cpus: %d is not between 1 and 64", is.CPUs)
	}
	if is.Memory < 128 {
		c.fault(m.Name, "memory: %d MiB is too little; Debian boots with 256", is.Memory)
	}
	if is.Keys < 0 {
		c.fault(m.Name, "keys: %d is invalid; key generations start at 1", is.Keys)
	}
	for _, name := range is.Packages {
		if !packageName().MatchString(name) {
			c.fault(m.Name, "packages: %q is not a valid package name", name)
		}
	}
	names := map[string]bool{}
	for _, d := range is.Disks {
		if !networkName().MatchString(d.Name) || names[d.Name] {
			c.fault(m.Name, "disks: the name %q must be unique, and 1 to 12 lower-case letters and digits", d.Name)
		}
		names[d.Name] = true
		if d.Size < 1 {
			c.fault(m.Name, "disks: %s has a size of %d MiB; it needs at least 1", d.Name, d.Size)
		}
	}
}
