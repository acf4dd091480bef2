package sshx

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/routekey"
	"github.com/hrun-dev/hrun/runner/transport"
)

// maxHops ends a ProxyJump whose tokens produce a new name for every hop.
const maxHops = 100

// Route implements [transport.Router].
func (d *Dialer) Route(ctx context.Context, h inventory.Host) transport.Route {
	route, err := d.route(ctx, h)
	if err != nil {
		return transport.Route{Key: err.Error()} // Dial reports it
	}
	last := route[len(route)-1].host.Connection
	r := transport.Route{Key: routekey.New(last.User, cmp.Or(last.Port, 22), routeKey(route))}
	for _, h := range route {
		if !d.config().NoTimeouts {
			r.Timeout += time.Duration(h.attempts())*(h.timeout+attemptPause) - attemptPause
		}
	}
	return r
}

// route returns the bastions on the way to h, outermost first, and then h.
func (d *Dialer) route(ctx context.Context, h inventory.Host) ([]hop, error) {
	hosts, err := d.inventoryRoute(h)
	if err != nil {
		return nil, err
	}
	route, err := d.configure(ctx, hosts, h.Connection.SSHConfig)
	if err != nil {
		return nil, err
	}
	seen := []string{cmp.Or(hosts[0].Connection.Alias, hosts[0].Connection.Address, hosts[0].Name)}
	file := cmp.Or(hosts[0].Connection.SSHConfig, h.Connection.SSHConfig)
	for {
		bastions, err := jumpHosts(route[0].settings, seen, h.Connection.HostKeys == inventory.Strict)
		if len(bastions) == 0 {
			return route, err
		}
		outer, err := d.configure(ctx, bastions, file)
		if err != nil {
			return nil, err
		}
		for i := range outer {
			outer[i].jump = route[0].settings.Get("proxyjump").Source
		}
		route, seen = append(outer, route...), append(seen, bastions[0].Name)
	}
}

// configure applies ssh_config to a chain of hosts. As in ssh, only the first may get a
// proxy from there, and all inherit the file of the host that they lead to.
func (d *Dialer) configure(ctx context.Context, hosts []inventory.Host, file string) ([]hop, error) {
	route := make([]hop, len(hosts))
	var via []string
	for i, h := range hosts {
		c := &h.Connection
		c.Via, c.SSHConfig = slices.Clip(via), cmp.Or(c.SSHConfig, file)
		if c.SSHConfig == "" && inLab(hosts[:i+1]) {
			c.SSHConfig = sshconfig.None
		}
		var err error
		route[i], err = d.config().configure(ctx, h)
		if err != nil {
			return nil, err
		}
		via = append(via, h.Name)
	}
	return route, nil
}

// inLab reports whether a route ends at a machine like those that the vm recipe creates:
// it is at or behind a forwarded port, and the inventory describes its whole login. A proxy
// or port under "Host *" could only break that login.
func inLab(route []inventory.Host) bool {
	c := route[len(route)-1].Connection
	return c.User != "" && (c.Authority != "" || len(c.KeyFiles) > 0) && len(c.KnownHosts) > 0 &&
		slices.ContainsFunc(route, func(h inventory.Host) bool { return isLoopback(h.Connection.Address) })
}

// jumpHosts returns the ProxyJump of the last host in seen. Its entries are names for
// ssh_config, not inventory hosts. A host in its own list uses the entries before it.
func jumpHosts(s *sshconfig.Settings, seen []string, strict bool) ([]inventory.Host, error) {
	list, err := s.ProxyJump()
	if list == "" {
		return nil, err
	}
	var hosts []inventory.Host
	for name := range strings.SplitSeq(list, ",") {
		h, ok := inventory.ParseBastion(strings.TrimSuffix(strings.TrimPrefix(name, "ssh://"), "/"))
		switch o := s.Get("proxyjump"); {
		case !ok:
			return nil, o.Errorf("%q is not [user@]host[:port]", name)
		case h.Name == seen[len(seen)-1]:
			return hosts, nil
		case len(seen) > maxHops:
			return nil, o.Errorf("the chain of bastions does not end")
		case hosts == nil && slices.Contains(seen, h.Name):
			return nil, o.Errorf("the bastions form a loop: %s", describeLoop(seen, h.Name))
		}
		if strict {
			h.Connection.HostKeys = inventory.Strict
		}
		hosts = append(hosts, h)
	}
	return hosts, nil
}

// inventoryRoute is the part of the route that the inventory names.
func (d *Dialer) inventoryRoute(h inventory.Host) ([]inventory.Host, error) {
	route := []inventory.Host{h}
	seen := []string{h.Name}
	for via := h.Connection.Via; len(via) > 0; {
		bastions, err := d.lookUp(via)
		if err != nil {
			return nil, err
		}
		for _, b := range slices.Backward(bastions) {
			if slices.Contains(seen, b.Name) {
				return nil, fmt.Errorf("the bastions form a loop: %s", describeLoop(seen, b.Name))
			}
			seen = append(seen, b.Name)
		}
		route = append(bastions, route...)
		if len(via) > 1 {
			break // a list of several is the whole way
		}
		via = bastions[0].Connection.Via
	}
	return route, nil
}

func (d *Dialer) lookUp(names []string) ([]inventory.Host, error) {
	hosts := make([]inventory.Host, 0, len(names))
	for _, name := range names {
		var h inventory.Host
		known := false
		if d.Inventory != nil {
			h, known = d.Inventory(name)
			if !known && strings.ContainsAny(name, "@:.") {
				h, known = inventory.ParseBastion(name)
			}
		}
		if !known {
			return nil, fmt.Errorf("the bastion %q is not in the inventory", name)
		}
		if h.Connection.Kind == inventory.Local {
			return nil, fmt.Errorf("the bastion %q has a local connection, so nothing can be reached through it", name)
		}
		h.Connection.Become = inventory.Become{} // nothing is run there
		h, err := h.WithPasswords()
		if err != nil {
			return nil, fmt.Errorf("the bastion %q: %w", name, err)
		}
		hosts = append(hosts, h)
	}
	return hosts, nil
}

// describeLoop returns the route from the host to the name that comes up again.
func describeLoop(seen []string, again string) string {
	return strings.Join(append(slices.Clone(seen), again), " via ")
}

// routeKey names a route in maps. One name may stand for different machines in different
// files, so the options from those are part of it.
func routeKey(route []hop) string {
	keys := make([]string, len(route))
	for i, h := range route {
		keys[i] = h.host.Name
		for _, o := range h.settings.Options {
			if o.Source != "" {
				keys[i] += fmt.Sprintf(" %s=%q", o.Key, o.Args)
			}
		}
		if c := h.host.Connection; h.jump != "" || keys[i] != h.host.Name {
			keys[i] += fmt.Sprintf(" %t %q %q %q", h.jump != "", c.User, h.address(), c.HostKeys)
		}
	}
	return strings.Join(keys, "\x00")
}
