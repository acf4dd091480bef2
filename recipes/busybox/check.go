package busybox

import (
	"fmt"
	"maps"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/inventory"
)

// plainPath matches paths that never need quoting.
var plainPath = regexp.MustCompile(`^(/[A-Za-z0-9._-]+)+$`)

// check returns all parameter errors that the roles cannot detect themselves.
func (p Parameters) check(inv *inventory.Inventory, bastions []inventory.Host) error {
	var faults *multierror.Error
	fault := func(format string, args ...any) { faults = multierror.Append(faults, fmt.Errorf(format, args...)) }
	if p.Home != "" && (!plainPath.MatchString(p.Home) || path.Clean(p.Home) != p.Home) {
		fault("home: %q is not the absolute path of a directory", p.Home)
	}
	if p.Valid < time.Hour {
		fault("valid: %v is too short; the certificate must be valid for at least 1h", p.Valid)
	}
	hosts, names := map[netip.Addr]string{}, map[string]bool{}
	for _, h := range inv.Hosts() {
		if !h.Address.IsValid() {
			continue
		}
		if other, taken := hosts[h.Address.Addr()]; taken {
			fault("the address %s is used by both %s and %s", h.Address.Addr(), other, h.Name)
		}
		hosts[h.Address.Addr()], names[h.Name] = h.Name, true
	}
	for _, name := range slices.Sorted(maps.Keys(p.Names)) {
		if short := strings.TrimSuffix(name, "."+p.Domain); names[name] || names[short] {
			fault("names: %s is an inventory host; set its hrun_address instead", name)
		}
	}
	for _, b := range bastions {
		if !b.Address.IsValid() {
			fault("bastion %s has no hrun_address; set it to the address to listen on", b.Name)
		}
		if b.Connection.Authority != "" && b.Connection.User == "" {
			fault("bastion %s has no login user; set ansible_user", b.Name)
		}
	}
	for _, l := range p.DHCP.Leases {
		if !l.Address.IsValid() && !names[l.Name] && !p.Names[l.Name].IsValid() {
			fault("dhcp: the lease of %s has no address, and no host is called %q", l.MAC, l.Name)
		}
	}
	if len(bastions) > 1 && p.DHCP.given() {
		fault("dhcp: the group bastions has %d hosts, but only one can be the DHCP server", len(bastions))
	}
	return multierror.Append(faults, p.checkRoutes()).ErrorOrNil()
}

// checkRoutes rejects incomplete, default and duplicate routes.
func (p Parameters) checkRoutes() error {
	var faults *multierror.Error
	for i, r := range p.Routes {
		fault := func(format string, args ...any) {
			faults = multierror.Append(faults, fmt.Errorf("routes: "+format, args...))
		}
		switch {
		case !r.To.IsValid() || !r.Via.IsValid():
			fault("entry %d needs both to and via, a network and its gateway", i+1)
		case r.To.Bits() == 0:
			fault("%s would route all traffic into the lab", r.To)
		}
		for _, other := range p.Routes[:i] {
			if r.To == other.To {
				fault("duplicate route to %s", r.To)
			}
		}
	}
	return faults.ErrorOrNil()
}
