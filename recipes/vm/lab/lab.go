// Package lab describes machines and their networks, independently of the
// provider that creates them.
package lab

import (
	"cmp"
	"path"
	"time"

	"github.com/hrun-dev/hrun/recipes/cloudinit"
)

// Lab is an isolated set of machines on one hypervisor.
type Lab struct {
	Name     string // letters and digits; tells the labs of a hypervisor apart
	State    string // directory of all labs, e.g. /var/lib/hrun/lab
	Cache    string // directory of images and packages, which labs share
	Image    Image  // default image of the machines, see [Lab.ImageOf]
	Packages []string
	Networks []Network
	Machines []Machine

	Remake  bool // recreate a machine, losing its data, if an immutable setting has changed
	Restart bool // restart a running machine to change its CPUs, memory or adapters

	Boot time.Duration // how long a container may take to boot; at least a minute is allowed
}

// Image is the initial content of a machine's disk or root file system.
type Image struct {
	Distribution string // of the image that hrun builds, e.g. debian
	Suite        string // release of the distribution, e.g. bookworm

	// Base is an existing image: for qemu the path of a disk image on the
	// hypervisor, for VirtualBox the name of the machine to clone. If it is empty,
	// hrun builds one.
	Base string
}

// ImageOf returns a machine's image, with unset fields taken from the lab's.
func (l Lab) ImageOf(m Machine) Image {
	return Image{
		Distribution: cmp.Or(m.Image.Distribution, l.Image.Distribution),
		Suite:        cmp.Or(m.Image.Suite, l.Image.Suite),
		Base:         cmp.Or(m.Image.Base, l.Image.Base),
	}
}

// Given returns the seeds that have user-supplied user-data.
func (l Lab) Given() []cloudinit.NamedSeed {
	var seeds []cloudinit.NamedSeed
	for _, m := range l.Machines {
		if m.Given {
			seeds = append(seeds, cloudinit.NamedSeed{Machine: m.Name, Seed: m.Seed})
		}
	}
	return seeds
}

// Dir returns the lab's state directory.
func (l Lab) Dir() string { return path.Join(l.State, l.Name) }

// MachineDir returns a machine's state directory.
func (l Lab) MachineDir(machine string) string { return path.Join(l.Dir(), "machines", machine) }
