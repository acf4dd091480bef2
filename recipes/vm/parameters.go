// Package vm creates and destroys the machines of an inventory: a lab for
// testing other recipes on real nodes.
package vm

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Parameters configures a lab. A zero field selects the default.
type Parameters struct {
	Lab string // name of the lab, unique on the hypervisor, in lower-case letters and digits; default "lab"

	// Provider selects how machines are created: "nspawn" (systemd-nspawn
	// containers), "qemu", "virtualbox" (experimental), or "existing" for machines
	// that already exist. Default: the provider that created the lab, or nspawn for
	// a new one.
	Provider string

	Distribution string // distribution of the image to build; default "debian"
	Suite        string // release of the distribution; default "bookworm"
	Domain       string // DNS domain of the machines; default "kube.demo"
	Timezone     string // time zone of the machines; default "UTC"

	// NIC is the interface that gets each machine's hrun_address; default
	// "enp0s3.41". In a virtual machine that is VLAN 41 on enp0s3; in a container
	// it is a plain interface with that name.
	NIC      string
	Networks []Network // additional networks; default: none

	// Machine holds the settings for all machines. The host or group variable
	// vm_machine overrides individual fields.
	Machine Machine

	// Key is a public key in authorized_keys format, or the path of a file with one:
	// absolute, starting with "~/", or relative to the inventory's directory. It is
	// authorized on machines that are reached directly or have no hrun_ssh_ca. Without a
	// key, every machine needs hrun_ssh_ca. Default: none.
	Key string

	// SudoPassword is the login user's sudo password, as the hash that "openssl passwd -6"
	// prints. Without it, sudo needs no password, and every run warns about it. Existing
	// machines need Remake to get it. It does not apply to machines with their own
	// user-data.
	SudoPassword *sh.Secret

	Packages []string      // packages, with their dependencies, that the machines can install offline; default: those that the built-in cluster recipes need
	State    string        // directory of all labs on the hypervisor; default /var/lib/hrun/lab
	Cache    string        // directory for images and packages on the hypervisor; default /var/cache/hrun
	Boot     time.Duration // how long to wait for a started machine to accept logins; default 5m

	Remake  bool // recreate a machine, losing its data, if its image or first-boot settings have changed; default false
	Restart bool // restart a running machine to change its CPUs, memory or interfaces; default false
	Purge   bool // make vm/down remove the image and packages too; default false
}

func (p Parameters) withDefaults() Parameters {
	p.Lab = cmp.Or(p.Lab, "lab")
	p.Distribution = cmp.Or(p.Distribution, "debian")
	p.Suite = cmp.Or(p.Suite, "bookworm")
	p.Domain = cmp.Or(p.Domain, "kube.demo")
	p.Timezone = cmp.Or(p.Timezone, "UTC")
	p.NIC = cmp.Or(p.NIC, "enp0s3.41")
	p.State = cmp.Or(p.State, "/var/lib/hrun/lab")
	p.Cache = cmp.Or(p.Cache, "/var/cache/hrun")
	p.Boot = cmp.Or(p.Boot, 5*time.Minute)
	p.Machine.CPUs = cmp.Or(p.Machine.CPUs, 1)
	p.Machine.Memory = cmp.Or(p.Machine.Memory, 1024)
	if len(p.Packages) == 0 {
		p.Packages = []string{"corosync", "corosync-qdevice", "corosync-qnetd", "crmsh", "curl", "dnsmasq", "haproxy", "keepalived", "pacemaker"}
	}
	return p
}
