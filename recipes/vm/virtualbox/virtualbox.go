// Package virtualbox creates a lab's machines with VirtualBox 6.1 or newer. It
// runs as the user who will own them, and does not need root.
//
// The provider is experimental: no test boots a machine. What works without booting
// is tested against VirtualBox 7.2, and the rest against a mock of VBoxManage.
//
// Each machine is a full clone of a base machine, which must exist and be off.
// Its settings and disks are copied into the lab's directory, which needs space
// for them. The base needs the usual PIIX3 chipset, an IDE controller for the
// seed, and a SATA controller for any additional disks. Guest additions are
// recommended, to report the machine's address, as is a console on ttyS0, to
// show why a boot failed.
//
// hrun recognizes its machines by their UUID, half of which is derived from the
// lab's name and half from the machine's. VirtualBox sets it as it registers
// the machine, so even a killed run leaves no machine of unknown ownership. The
// extra data hrun/lab and hrun/description hold the lab and the description. A
// manual clone inherits those but has another UUID, so hrun never touches it.
//
// Interface names select adapters: adapters 1 to 8 are in PCI slots 3, 8, 9,
// 10, 16, 17, 18 and 19, and are named enp0s3, enp0s8, enp0s9, enp0s10, enp0s16
// and so on. VLANs with the same parent share its adapter and one internal
// network, named after the lab and the adapter. Adapter types are inherited
// from the base.
package virtualbox

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
)

// Provider creates VirtualBox machines. The state directory must be writable by
// its user. It does not use the cache.
type Provider struct{}

var _ lab.Provider = Provider{}

// OwnKernel is true.
func (Provider) OwnKernel() bool { return true }

// Prepare runs the preflight check and creates host-only interfaces. VirtualBox
// creates internal networks on first use.
func (Provider) Prepare(l lab.Lab) []tasks.Task {
	ts := []tasks.Task{preflight(l)}
	interfaces := map[string]lab.Network{}
	for _, n := range l.Networks {
		if had := interfaces[n.Adapter]; n.Kind == lab.HostOnly && !had.Host.IsValid() {
			interfaces[n.Adapter] = n
		}
	}
	for _, name := range slices.Sorted(maps.Keys(interfaces)) {
		ts = append(ts, HostOnly{Lab: l.Name, State: l.State, Interface: name, Host: interfaces[name].Host})
	}
	return ts
}

// Machine clones, configures and starts a machine.
func (Provider) Machine(l lab.Lab, m lab.Machine) []tasks.Task {
	return []tasks.Task{clone(l, m), machine(l, m)}
}

// Ready waits until the guest additions report an address or, without them,
// until sshd answers. It does not wait for a machine that is not started.
func (Provider) Ready(l lab.Lab, m lab.Machine) []tasks.Task {
	if m.Off {
		return nil
	}
	return []tasks.Task{ready(l, m)}
}

// Remove deletes the lab's machines and their directories, and unused host-only
// interfaces that hrun created. Disks that a user attached from elsewhere are
// kept.
func (Provider) Remove(l lab.Lab, _ bool) []tasks.Task {
	return []tasks.Task{
		Removed{Lab: l.Name, Dir: l.Dir()},
		Released{Lab: l.Name, State: l.State},
		hypervisor.Cleared{Lab: l.Name, Dir: l.Dir()},
	}
}
