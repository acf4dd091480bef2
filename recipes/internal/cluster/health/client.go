package health

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/firewall"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Client is a role for a host outside the cluster. It checks that the service
// accepts connections, that it would on another node, and that the stats page responds. See [Prober].
type Client struct {
	VIP   netip.Addr
	Proxy haproxy.Proxy
	Nodes []inventory.Host // asked for the cause if a request fails; may be empty

	Firewall firewall.Parameters // of the nodes; it may keep the client from the stats page
}

// patience is the timeout of one request.
const patience = 5 * time.Second

// On checks the listeners at the address, and skips those bound elsewhere. An IPv4
// wildcard is checked even for an IPv6 address, and then fails.
func (c Client) On(h *recipes.Host) error {
	p := c.Proxy.WithDefaults()
	ports := Ports(c.VIP, p)
	if len(ports) == 0 {
		ports = Ports(netip.IPv4Unspecified(), p)
	}
	for _, port := range ports {
		h.Do(c.explained(request{expect.That{Condition: condition.Port{Host: c.VIP.String(), Number: port, Within: patience}},
			"if the nodes are healthy, " + h.Name + " may have no route to the VIP: set verify.from to a host in the clients' network"}))
	}
	if len(c.Nodes) > 1 && len(ports) > 0 {
		h.Do(admitted{VIP: c.VIP, Ports: ports}.of(c.Nodes))
	}
	if port, ok := Served(c.VIP, p.Stats.Bind); ok && !p.NoStats {
		h.Do(c.statsPage(h.Host, expect.That{Condition: condition.HTTP{
			URL:  "http://" + netip.AddrPortFrom(c.VIP, port).String() + p.Stats.Path,
			User: p.Stats.User, Password: p.Stats.Password, WellKnown: p.Stats.WellKnown(), Within: patience,
		}}))
	}
	return nil
}

// statsPage returns the check of that page, unless the firewall is known to keep the client out.
func (c Client) statsPage(client inventory.Host, page expect.That) tasks.Task {
	if len(c.Firewall.Clients) == 0 { // so whoever reaches the service reaches the page
		return page
	}
	address := client.Address.Addr()
	if !address.IsValid() {
		return request{page, "the firewall admits only firewall.admins to the stats page: add " + client.Name + " there, or set verify.from to such a host"}
	}
	admitted := slices.Clone(c.Firewall.Admins)
	for _, node := range c.Nodes {
		admitted = append(admitted, node.Address)
	}
	if slices.ContainsFunc(admitted, func(network netip.Prefix) bool { return network.Contains(address) }) {
		return page
	}
	return Verdict{Name: page.String(), Found: "not checked, because " + client.Name + " is not in firewall.admins"}
}

// explained blames the client for a failed request only if a node has the VIP on a
// working interface.
func (c Client) explained(r request) tasks.Task {
	if len(c.Nodes) == 0 {
		return r
	}
	source := `shown=$(` + sh.Cmd("ip", "-o", "addr", "show", "to", c.VIP.String()) + `) || exit
[ -n "$shown" ] || exit 0
echo holds
nic=${shown#*: }
` + link.ShowWords(`"${nic%% *}"`)
	return recipes.Deferred{Name: r.String(), Unless: r, From: c.Nodes, Source: source, Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
		made := request{r.That, "no reachable node holds " + c.VIP.String() + ": fix the findings about the nodes first"}
		for _, a := range answers {
			if down := link.Parse(a.Host, a.Printed); len(down) > 0 {
				made.Remedy = down[0].String() + ", which holds the VIP; " + down[0].Remedy()
			} else if a.Printed != "" {
				return recipes.Resolved{Task: r}, nil
			}
		}
		return recipes.Resolved{Task: made}, nil
	}}
}

// request is a client's check, with a hint for its failure.
type request struct {
	expect.That
	Remedy string
}

// Plan adds the hint to an unmet expectation.
func (r request) Plan(got string) (tasks.Change, error) {
	c, err := r.That.Plan(got)
	if unmet, ok := errors.AsType[*expect.UnmetError](err); ok {
		err = unansweredError{unmet, r.Remedy}
	}
	return c, err
}

// Sample is that of the wrapped task.
func (r request) Sample() (before, after string) { return r.That.Sample() }

type unansweredError struct {
	error
	remedy string
}

func (e unansweredError) Unwrap() error { return e.error }

func (e unansweredError) Hint() string { return e.remedy }

// Served returns the port of ADDRESS:PORT if it listens on the VIP.
func Served(vip netip.Addr, bind string) (port uint16, ok bool) {
	colon := strings.LastIndexByte(bind, ':')
	n, err := strconv.ParseUint(bind[colon+1:], 10, 16)
	if colon < 0 || err != nil {
		return 0, false
	}
	switch address := strings.Trim(bind[:colon], "[]"); address {
	case "::", vip.String():
		return uint16(n), true
	case "", "*", "0.0.0.0": // all addresses of IPv4, and none of IPv6: see bind in haproxy's manual
		return uint16(n), vip.Is4()
	}
	return 0, false
}

// Prober returns the host that sends client requests: the named one, or else the
// last bastion that all nodes share, or else the control node.
func Prober(inv *inventory.Inventory, nodes []inventory.Host, given string) (inventory.Host, error) {
	name := given
	if name == "" {
		name = bastion(nodes)
	}
	if h, ok := inv.Host(name); ok {
		return recipes.Scoped(inv, h), nil // it asks, and is not managed
	}
	if given != "" {
		return inventory.Host{}, fmt.Errorf("from: there is no host %q in the inventory", given)
	}
	return recipes.ControlNode(inv), nil
}

// bastion returns the name of the last hop to all nodes, or "".
func bastion(nodes []inventory.Host) string {
	name := ""
	for _, n := range nodes {
		via := n.Connection.Via
		if len(via) == 0 || name != "" && via[len(via)-1] != name {
			return ""
		}
		name = cmp.Or(name, via[len(via)-1])
	}
	return name
}
