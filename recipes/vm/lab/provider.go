package lab

import "github.com/hrun-dev/hrun/tasks"

// Provider creates one kind of machine. Its methods return tasks for the
// hypervisor, to be run in the order in which the methods are listed.
type Provider interface {
	// Check returns an error for any setting that the provider does not support. It
	// does no I/O.
	Check(Lab) error

	// OwnKernel reports whether the machines are virtual machines rather than
	// containers. Those create their own VLAN interfaces and read their seed from a
	// disk. If a port is forwarded to one, it has a NAT link for that, configured
	// by DHCP.
	OwnKernel() bool

	// Prepare creates what the machines share: images, packages and networks. The
	// first task must be the preflight check, and the lab's own network comes last.
	Prepare(Lab) []tasks.Task

	// Machine creates a machine and, unless it is Off, starts it without waiting.
	Machine(Lab, Machine) []tasks.Task

	// Ready waits until a started machine has booted, as far as the hypervisor can
	// tell, and forwards its port. On timeout it shows the end of the console log.
	Ready(Lab, Machine) []tasks.Task

	// Remove stops and removes all machines of the lab, including those no longer
	// in the inventory. It keeps the cache unless purge is set, and never touches a
	// machine that it did not create.
	Remove(l Lab, purge bool) []tasks.Task
}
