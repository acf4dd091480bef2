package vm

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
)

// describe returns the lab's description for a provider. VirtualBox can only
// clone, by default from a machine with a name such as debian-base-image.
func (p Parameters) describe(machines []inventory.Host, particular map[string]Machine, hypervisor string, s seeder, name string) (lab.Lab, error) {
	l, provider := p.empty(), providers()[name]
	if name == isVirtualBox {
		l.Image.Base = p.Distribution + "-base-image"
	}
	networks := p.networks()
	for _, n := range networks {
		l.Networks = append(l.Networks, n.described())
	}
	l.Packages = p.packages(machines, particular)
	way := wayIn(networks)
	for _, host := range machines {
		is := particular[host.Name]
		m := lab.Machine{
			Name: host.Name, Image: lab.Image{Base: is.Image}, CPUs: is.CPUs, Memory: is.Memory, Disks: is.disks(),
			Links: p.links(host, is), Forward: forward(host, hypervisor), Off: !is.starts(), Address: dialled(host),
			Given: is.UserData != "", Reboots: is.Reboot || is.UserData != "",
		}
		if m.Forward != 0 && provider.OwnKernel() {
			m.Links = append(m.Links, lab.Link{Network: way, MAC: is.MACs[way.Name]})
		}
		given, err := s.given(is)
		if err == nil {
			m.Seed, err = s.seed(host, is, m.Links, given, s.names())
		}
		if err != nil {
			return l, fmt.Errorf("vm: machine %s: %w", host.Name, err)
		}
		if !m.Given {
			m.SeedWith = func(names []cloudinit.Name) (cloudinit.Seed, error) { return s.seed(host, is, m.Links, given, names) }
		}
		l.Machines = append(l.Machines, m)
	}
	return l, provider.Check(l)
}

// packages returns the lab's packages and every machine's first-boot packages,
// sorted.
func (p Parameters) packages(machines []inventory.Host, particular map[string]Machine) []string {
	all := slices.Clone(p.Packages)
	for _, host := range machines {
		all = append(all, particular[host.Name].Packages...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// empty returns the lab without machines, which is enough to remove it.
func (p Parameters) empty() lab.Lab {
	return lab.Lab{
		Name: p.Lab, State: p.State, Cache: p.Cache, Image: lab.Image{Distribution: p.Distribution, Suite: p.Suite},
		Packages: p.Packages, Remake: p.Remake, Restart: p.Restart, Boot: p.Boot,
	}
}

// forward returns the machine's forwarded port on the hypervisor's 127.0.0.1,
// or 0 if the inventory reaches it another way.
func forward(host inventory.Host, hypervisor string) int {
	address, err := netip.ParseAddr(host.Connection.Address)
	if err != nil || !address.IsLoopback() {
		return 0
	}
	if via := host.Connection.Via; len(via) > 0 && via[len(via)-1] != hypervisor {
		return 0
	}
	return host.Connection.Port
}

// dialled returns the machine's connection address, or "" if that is a name or
// a loopback address.
func dialled(host inventory.Host) string {
	address, err := netip.ParseAddr(host.Connection.Address)
	if err != nil || address.IsLoopback() {
		return ""
	}
	return address.String()
}
