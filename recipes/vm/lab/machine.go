package lab

import "github.com/hrun-dev/hrun/recipes/cloudinit"

// Machine describes one machine of a lab.
type Machine struct {
	Name    string
	Image   Image // zero fields default to the lab's, see [Lab.ImageOf]
	CPUs    int   // 0 means 1
	Memory  int   // MiB; 0 means 1024
	Disks   []Disk
	Links   []Link
	Seed    cloudinit.Seed // secret as a whole: the host key is in it
	Given   bool           // the user-data is user-supplied, and must be validated first
	Reboots bool           // the machine may reboot at the end of its first boot
	Forward int            // port on the hypervisor's 127.0.0.1 to forward to sshd; 0 means none
	Off     bool           // create the machine, but do not start it
	Address string         // where the inventory dials the machine, if that is an IP address

	// SeedWith, if set, returns Seed with other entries in /etc/hosts. Providers use it
	// to leave a machine alone that was created when the lab had other members.
	SeedWith func([]cloudinit.Name) (cloudinit.Seed, error)
}

// Disk is an additional, initially empty disk.
type Disk struct {
	Name string // lower-case letters and digits
	Size int    // MiB
}
