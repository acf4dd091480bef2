package virtualbox

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
)

var (
	// A path is part of what VirtualBox prints, in quotes.
	directory     = lazyregexp.New(`^(/[A-Za-z0-9 ._+@-]+)+$`)
	interfaceName = lazyregexp.New(`^vboxnet[0-9]{1,3}$`)
	diskName      = lazyregexp.New(`^[a-z0-9]{1,20}$`)
	machineName   = lazyregexp.New(`^[A-Za-z0-9 ._+@()][A-Za-z0-9 ._+@()-]*$`)
	unicast       = lazyregexp.New(`^[0-9A-F][02468ACE][0-9A-F]{10}$`)
)

// What a machine of VirtualBox may have at most; of memory, in MiB.
const (
	mostCPUs   = 64
	mostMemory = 2097152
	mostDisks  = 29 // a SATA controller has 30 ports
)

// Check returns an error for any setting that VirtualBox does not support.
func (Provider) Check(l lab.Lab) error {
	var faults *multierror.Error
	fault := func(format string, args ...any) {
		faults = multierror.Append(faults, fmt.Errorf("virtualbox: "+format, args...))
	}
	if !directory().MatchString(l.State) {
		fault("state: %q must be an absolute path that consists of letters, digits, spaces and ._+@-", l.State)
	}
	hosts := map[string]netip.Prefix{}
	for _, n := range l.Networks {
		if n.Kind != lab.HostOnly {
			continue
		}
		if !interfaceName().MatchString(n.Adapter) {
			fault("network %s: adapter %q must be the name of a host-only interface, such as vboxnet0", n.Name, n.Adapter)
		}
		if n.Host.IsValid() && !n.Host.Addr().Is4() {
			fault("network %s: the hypervisor's address %s must be IPv4", n.Name, n.Host)
		}
		if had, again := hosts[n.Adapter]; again && n.Host.IsValid() && had.IsValid() && had != n.Host {
			fault("network %s: the hypervisor's address on %s is %s, but %s in another network", n.Name, n.Adapter, n.Host, had)
		}
		hosts[n.Adapter] = n.Host
	}
	owners := map[string]string{}
	for _, m := range l.Machines {
		for _, err := range checkMachine(l, m, owners) {
			fault("machine %s: %w", m.Name, err)
		}
	}
	return faults.ErrorOrNil()
}

// checkMachine validates a machine. owners maps the MAC addresses in use to
// their machines.
func checkMachine(l lab.Lab, m lab.Machine, owners map[string]string) (faults []error) {
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	switch base := l.ImageOf(m).Base; {
	case base == "":
		fault("there is nothing to clone; set image: under vm_machine: to the name of a VirtualBox machine")
	case !machineName().MatchString(base):
		fault("the base image %q is not a valid machine name", base)
	case base == m.Name:
		fault("it cannot be a clone of itself")
	}
	if m.CPUs < 0 || m.CPUs > mostCPUs {
		fault("it cannot have %d CPUs, only 1 to %d", m.CPUs, mostCPUs)
	}
	if m.Memory < 0 || m.Memory > mostMemory || m.Memory > 0 && m.Memory < 4 {
		fault("it cannot have %d MiB of memory, only 4 to %d", m.Memory, mostMemory)
	}
	faults = append(faults, checkDisks(m.Disks)...)
	list, err := adapters(l, m)
	if err != nil {
		faults = append(faults, err)
	}
	for _, a := range list {
		if owner, taken := owners[a.MAC]; taken {
			fault("the MAC %s of %s is already used by %s", a.MAC, slots[a.Number-1], owner)
		}
		owners[a.MAC] = strings.TrimSpace(m.Name + " " + slots[a.Number-1])
	}
	if _, err := m.Seed.ISO(); err != nil {
		faults = append(faults, err)
	}
	return faults
}

func checkDisks(disks []lab.Disk) (faults []error) {
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	if len(disks) > mostDisks {
		fault("it cannot have %d additional disks, only %d", len(disks), mostDisks)
	}
	seen := map[string]bool{}
	for _, d := range disks {
		if !diskName().MatchString(d.Name) || seen[d.Name] {
			fault("the name of disk %q must be unique, and 1 to 20 lower-case letters and digits", d.Name)
		}
		if d.Size < 1 || d.Size > 1<<31 {
			fault("disk %s cannot have %d MiB", d.Name, d.Size)
		}
		seen[d.Name] = true
	}
	return faults
}
