package cloudinit

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// Network configures a machine's interfaces. If there are none, cloud-init uses
// DHCP on the first one that it finds.
type Network struct {
	// Version is the format: 1 (the default) or 2. Version 2 is for images with
	// netplan, such as Ubuntu's. With ifupdown, cloud-init 22.4 supports only part
	// of it, and does not bring up VLANs without an address.
	Version    int
	Interfaces []Interface
}

// Interface is a network interface. Without Addresses or DHCP it is only
// brought up.
type Interface struct {
	Name string // kernel name, at most 15 bytes; may contain a dot
	MAC  string // selects the interface, which is then renamed; empty selects by Name
	Link string // parent interface of a VLAN; must be defined too
	VLAN int    // VLAN ID, 1 to 4094; 0 if it is not a VLAN
	MTU  int    // bytes; 0 means the kernel's choice

	DHCP        bool // for IPv4
	Addresses   []netip.Prefix
	Gateway     netip.Addr   // of the default route; the zero value means none
	Nameservers []netip.Addr // DNS servers
	Search      []string     // DNS search domains
	Routes      []Route
}

// Route is a static route.
type Route struct {
	To  netip.Prefix
	Via netip.Addr
}

// Text returns the network-config as YAML, or nothing if there are no
// interfaces.
func (n Network) Text() (string, error) {
	if err := n.Validate(); err != nil {
		return "", err
	}
	switch {
	case len(n.Interfaces) == 0:
		return "", nil
	case n.Version == 2:
		return render(n.version2())
	}
	return render(n.version1())
}

// Validate rejects invalid and duplicate interfaces.
func (n Network) Validate() error {
	if n.Version < 0 || n.Version > 2 {
		return fmt.Errorf("unsupported network-config version %d; use 1 or 2", n.Version)
	}
	var faults []error
	names, macs := map[string]bool{}, map[string]bool{}
	for _, i := range n.Interfaces {
		if err := i.validate(); err != nil {
			faults = append(faults, fmt.Errorf("interface %s: %w", i.Name, err))
		}
		mac := strings.ToLower(i.MAC)
		if names[i.Name] || macs[mac] {
			faults = append(faults, fmt.Errorf("interface %s: its name or its MAC is used twice", i.Name))
		}
		if i.Link != "" && !slices.ContainsFunc(n.Interfaces, func(l Interface) bool { return l.Name == i.Link && l.VLAN == 0 }) {
			faults = append(faults, fmt.Errorf("interface %s: its parent interface %s is not defined", i.Name, i.Link))
		}
		names[i.Name], macs[mac] = true, mac != ""
	}
	return errors.Join(faults...)
}

func (i Interface) validate() error {
	if i.Name == "" || len(i.Name) > 15 {
		return errors.New("the name must be 1 to 15 bytes long")
	}
	if _, err := net.ParseMAC(i.MAC); i.MAC != "" && err != nil {
		return err
	}
	if (i.VLAN != 0) != (i.Link != "") || i.VLAN < 0 || i.VLAN > 4094 {
		return fmt.Errorf("VLAN %d of %q: a VLAN needs an ID from 1 to 4094 and a parent interface", i.VLAN, i.Link)
	}
	if i.VLAN != 0 && i.MAC != "" {
		return errors.New("a VLAN cannot have its own MAC address")
	}
	for _, a := range i.Addresses {
		if !a.IsValid() {
			return errors.New("an address is empty")
		}
	}
	for _, r := range i.Routes {
		if !r.To.IsValid() || !r.Via.IsValid() {
			return errors.New("a route needs both To and Via")
		}
	}
	for _, s := range i.Nameservers {
		if !s.IsValid() {
			return errors.New("a nameserver is empty")
		}
	}
	return nil
}

// carries reports whether some VLAN is on the interface.
func (n Network) carries(name string) bool {
	return slices.ContainsFunc(n.Interfaces, func(i Interface) bool { return i.Link == name })
}
