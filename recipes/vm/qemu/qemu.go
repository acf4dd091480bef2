// Package qemu creates virtual machines with QEMU. It uses KVM if a trial boot
// of the image succeeds, and otherwise emulation, which is about ten times
// slower. A machine consists of a copy-on-write disk backed by an image, any
// additional disks, a cloud-init seed disk, and a process in the lab's isolated
// network namespace.
//
// Network adapters are placed in the PCI slots that give them the same names as
// in VirtualBox: enp0s3, enp0s8 and so on. VLANs with the same parent share one
// adapter, and a bridge that ignores tags.
package qemu

import (
	"fmt"
	"path"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/recipes/vm/internal/provider"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
)

// Provider makes virtual machines. The zero value is ready to use.
type Provider struct{}

var _ lab.Provider = Provider{}

// Check rejects unsupported images, networks that leave the lab, and interface
// names that match no PCI slot.
func (Provider) Check(l lab.Lab) error {
	var faults *multierror.Error
	for _, n := range l.Networks {
		if n.Kind == lab.HostOnly {
			faults = multierror.Append(faults, fmt.Errorf("network %s: qemu has no hostonly networks; the hypervisor reaches machines through forwarded ports on 127.0.0.1", n.Name))
		}
	}
	for _, m := range l.Machines {
		from := l.ImageOf(m)
		err := image.Release{Distribution: from.Distribution, Suite: from.Suite}.Check()
		if from.Base != "" {
			err = checkBase(from.Base)
		}
		if err == nil {
			_, err = adapters(l, m)
		}
		if err == nil && len(m.Disks) > mostDisks {
			err = fmt.Errorf("at most %d additional disks are supported, got %d", mostDisks, len(m.Disks))
		}
		if err != nil {
			faults = multierror.Append(faults, fmt.Errorf("machine %s: %w", m.Name, err))
		}
	}
	return faults.ErrorOrNil()
}

// checkBase returns an error unless base is an absolute file path.
func checkBase(base string) error {
	if !path.IsAbs(base) || path.Clean(base) != base || strings.ContainsFunc(base, func(r rune) bool { return r < ' ' }) {
		return fmt.Errorf("image %q is not the absolute path of a disk image on the hypervisor", base)
	}
	return nil
}

// OwnKernel returns true.
func (Provider) OwnKernel() bool { return true }

// Prepare builds the images and their repositories, tests KVM, and creates the
// network.
func (Provider) Prepare(l lab.Lab) []tasks.Task {
	images := images(l)
	prepare := []tasks.Task{preflight(l, images), image.CacheIn(l.Cache)}
	for _, i := range images {
		if i.Base == "" {
			repository := i.repository(l.Packages)
			prepare = append(prepare, Image{i}, repository, PackagesDisk{Name: repository.Name, Image: repository.Image, Packages: l.Packages})
		}
		prepare = append(prepare, Trial{Origin: i})
	}
	network := hypervisor.Network{Lab: l.Name}
	for _, segment := range segments(l) {
		network.Bridges = append(network.Bridges, hypervisor.Bridge(segment))
	}
	return append(prepare, network)
}

// Machine makes the disks of a machine and boots it.
func (Provider) Machine(l lab.Lab, m lab.Machine) []tasks.Task {
	made := []tasks.Task{disks(l, m), SeedDisk{Machine: m.Name, Dir: l.MachineDir(m.Name), Seed: m.Seed, stored: provider.StoredSeedOf(l, m)}}
	if !m.Off {
		made = append(made, running(l, m))
	}
	return made
}

// Ready waits for the boot, and forwards the port if there is one.
func (Provider) Ready(l lab.Lab, m lab.Machine) []tasks.Task {
	ready := []tasks.Task{ready(l, m)}
	if m.Forward != 0 {
		ready = append(ready, hypervisor.Forward{
			Lab: l.Name, Machine: m.Name, Port: m.Forward,
			Namespace: hypervisor.Namespace(l.Name, "net"), To: wayIn(l, m),
		})
	}
	return ready
}

// Remove ends every process of the lab, and removes its namespaces and files.
func (Provider) Remove(l lab.Lab, purge bool) []tasks.Task {
	remove := provider.Removal(l)
	if i := originOf(l, lab.Machine{}); purge && i.Base == "" {
		remove = append(remove, image.Purged{Lab: l.Name, State: l.State, Name: i.Release.Suite, Image: i.Dir()})
	}
	return remove
}
