package busybox

import (
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
)

// plainPath matches paths that never need quoting.
var plainPath = lazyregexp.New(`^(/[A-Za-z0-9._-]+)+$`)

var interfaceName = lazyregexp.New(`^[A-Za-z0-9_.-]{1,15}$`)

// check returns all parameter errors that the roles cannot detect themselves.
func (p Parameters) check(inv *inventory.Inventory, bastions []inventory.Host) error {
	var faults *multierror.Error
	fault := func(format string, args ...any) { faults = multierror.Append(faults, fmt.Errorf(format, args...)) }
	if p.Home != "" && (!plainPath().MatchString(p.Home) || path.Clean(p.Home) != p.Home) {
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
	for _, name := range slices.Sorted(maps.Keys(p.APIServers)) {
		switch address := p.APIServers[name]; {
		case names[name] || p.Names[name].IsValid():
			fault("api_servers: %s is also an inventory host or listed in names; remove one of them", name)
		case !address.Is4():
			fault("api_servers: %s needs an IPv4 address", name)
		case hosts[address] != "":
			fault("api_servers: the address %s is used by both %s and %s", address, hosts[address], name)
		}
	}
	if len(bastions) > 1 && len(p.APIServers) > 0 {
		fault("api_servers: the group bastions has %d hosts, but only one can have the servers' addresses", len(bastions))
	}
	for _, n := range p.networks() {
		for _, l := range n.DHCP.Leases {
			if !l.Address.IsValid() && !names[l.Name] && !p.Names[l.Name].IsValid() {
				fault("dhcp: the lease of %s has no address, and no host is called %q", l.MAC, l.Name)
			}
		}
	}
	if p.Gate != "" && !names[p.Gate] {
		fault("gate: %s is not an inventory host with an hrun_address", p.Gate)
	}
	if p.Gate == "" && len(bastions) > 1 && slices.ContainsFunc(p.networks(), func(n Network) bool { return n.DHCP.given() }) {
		fault("dhcp: the group bastions has %d hosts, but only one can be the DHCP server; name it in gate", len(bastions))
	}
	p.checkRouter(fault)
	return multierror.Append(faults, p.checkRoutes()).ErrorOrNil()
}

// checkRouter rejects invalid interface names, and rules that would have no effect.
func (p Parameters) checkRouter(fault func(format string, args ...any)) {
	if !p.Forward && len(p.NAT)+len(p.Filter.Forward) > 0 {
		fault("nat and filter.forward require forward: true")
	}
	check := func(parameter string, nics ...string) {
		for _, nic := range nics {
			if !interfaceName().MatchString(nic) {
				fault("%s: %q is not a valid interface name", parameter, nic)
			}
		}
	}
	check("nat", p.NAT...)
	check("filter.input", p.Filter.Input...)
	for _, d := range p.Filter.Forward {
		check("filter.forward", slices.DeleteFunc([]string{d.From, d.To}, func(nic string) bool { return nic == "" })...)
	}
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
