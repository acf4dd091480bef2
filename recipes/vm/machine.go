package vm

import (
	"net/netip"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
)

// variable is the inventory variable with per-machine settings.
const variable = "vm_machine"

// Machine holds the settings of a machine.
type Machine struct {
	CPUs   int    `yaml:"cpus"` // number of processors; default 1; containers share the hypervisor's
	Memory int    // memory in MiB; default 1024; containers share the hypervisor's
	Disks  []Disk // additional disks, initially empty; not for containers; default: none
	Start  *bool  // start the machine; default true
	Image  string // base image: for qemu the path of a disk image on the hypervisor, for virtualbox a machine name; default: built by hrun, or DISTRIBUTION-base-image for virtualbox

	// MACs maps network names to MAC addresses, such as 08:00:27:12:34:56; default:
	// derived from the names.
	MACs map[string]string `yaml:"macs"`

	UserData      string   // path of a cloud-config, relative to the inventory's directory; default: generated
	MetaData      string   // path of a meta-data file, relative to the inventory's directory; default: generated
	NetworkConfig string   // path of a network-config file, relative to the inventory's directory; default: generated
	Packages      []string // packages to install at first boot; default: none
	Reboot        bool     // reboot once after cloud-init has finished; default false

	// Keys is the generation of the machine's host key and, on a bastion, of its
	// user's key; default 1. Increment it after a compromise to get new keys, which
	// requires recreating the machine.
	Keys int

	Network     string         // name of the network that has the machine's hrun_address; default: lan, the network of vm.nic
	Aliases     []netip.Prefix // additional addresses, each in the subnet of one of the machine's static addresses; default: none
	Gateway     netip.Addr     // default gateway, in the subnet of one of the machine's static addresses; default: none
	Nameservers []netip.Addr   // DNS servers for /etc/resolv.conf, unless the machine has user_data; default: none
}

// Disk is an additional disk of a machine.
type Disk struct {
	Name string // disk name, 1 to 12 lower-case letters and digits; required
	Size int    // size in MiB; required
}

// starts reports whether the machine should be started.
func (m Machine) starts() bool { return m.Start == nil || *m.Start }

// disks returns the disks as the provider takes them.
func (m Machine) disks() []lab.Disk {
	var disks []lab.Disk
	for _, d := range m.Disks {
		disks = append(disks, lab.Disk(d))
	}
	return disks
}

// particulars returns the settings of each machine, by name.
func (p Parameters) particulars(machines []inventory.Host) (map[string]Machine, error) {
	var faults *multierror.Error
	all := map[string]Machine{}
	for _, host := range machines {
		m, err := p.Particular(host)
		if err != nil {
			faults = multierror.Append(faults, err)
		}
		all[host.Name] = m
	}
	return all, faults.ErrorOrNil()
}

// Particular returns the settings of one machine: p.Machine, overridden by the
// host's vm_machine variable.
func (p Parameters) Particular(host inventory.Host) (Machine, error) {
	m := p.Machine
	err := host.Decode(variable, &m)
	return m, err
}
