// Package nspawn creates machines as systemd-nspawn containers. Each has its
// own systemd, its own network, and an overlay on a shared image. They boot in
// about two seconds and need no hardware virtualization, but share the
// hypervisor's kernel: they cannot load modules, and are limited to its types
// of network device.
package nspawn

import (
	"fmt"
	"net/netip"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/recipes/vm/internal/provider"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
)

// Provider makes containers. The zero value is ready to use.
type Provider struct{}

var _ lab.Provider = Provider{}

// Check rejects what containers do not support: disks, and networks that leave
// the lab. CPUs and memory are shared with the hypervisor, without limits.
func (Provider) Check(l lab.Lab) error {
	var faults *multierror.Error
	if err := imageOf(l).Release.Check(); err != nil {
		faults = multierror.Append(faults, err)
	}
	for _, m := range l.Machines {
		if len(m.Disks) > 0 {
			faults = multierror.Append(faults, fmt.Errorf("machine %s: a container cannot have disks", m.Name))
		}
		if base := l.ImageOf(m).Base; base != "" {
			faults = multierror.Append(faults, fmt.Errorf("machine %s: a container can only use an image that hrun builds, not %s", m.Name, base))
		}
	}
	for _, n := range l.Networks {
		if n.Kind != lab.Internal {
			faults = multierror.Append(faults, fmt.Errorf("network %s: containers support only internal networks", n.Name))
		}
	}
	return faults.ErrorOrNil()
}

// OwnKernel returns false: containers have the hypervisor's.
func (Provider) OwnKernel() bool { return false }

// Prepare creates the image, the package repository and the network. It
// validates user-supplied user-data with the image's cloud-init.
func (Provider) Prepare(l lab.Lab) []tasks.Task {
	network := hypervisor.Network{Lab: l.Name}
	for _, n := range l.Networks {
		network.Bridges = append(network.Bridges, hypervisor.Bridge(n.Name))
	}
	i := imageOf(l)
	prepare := []tasks.Task{preflight(l), image.CacheIn(l.Cache), i}
	if given := l.Given(); len(given) > 0 {
		prepare = append(prepare, cloudinit.Schema{Root: i.Root(), Seeds: given})
	}
	return append(prepare, i.repository(l.Packages), network)
}

// Machine makes the root of a machine and boots it.
func (Provider) Machine(l lab.Lab, m lab.Machine) []tasks.Task {
	if m.Off {
		return []tasks.Task{root(l, m)}
	}
	return []tasks.Task{root(l, m), running(l, m)}
}

// Ready waits for the boot, and forwards the port if there is one.
func (Provider) Ready(l lab.Lab, m lab.Machine) []tasks.Task {
	ready := []tasks.Task{Ready{Lab: l.Name, Machine: m.Name, Log: running(l, m).log(), Reboots: m.Reboots, Within: l.Boot}}
	if m.Forward != 0 {
		ready = append(ready, hypervisor.Forward{
			Lab: l.Name, Machine: m.Name, Port: m.Forward,
			Namespace: hypervisor.Namespace(l.Name, m.Name), To: netip.MustParseAddrPort("127.0.0.1:22"),
		})
	}
	return ready
}

// Remove ends every process of the lab, and removes its namespaces and files.
func (Provider) Remove(l lab.Lab, purge bool) []tasks.Task {
	remove := provider.Removal(l)
	if purge {
		i := imageOf(l)
		remove = append(remove, image.Purged{Lab: l.Name, State: l.State, Name: i.Release.Suite, Image: i.Dir()})
	}
	return remove
}
