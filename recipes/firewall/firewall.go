// Package firewall filters the incoming traffic of a proxy's nodes with
// nftables, and opens firewalld for it if that runs. Outgoing and forwarded
// traffic, and other tables, are left alone.
package firewall

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Parameters say who can reach the nodes. The nodes' own networks, those of
// their hrun_address, always reach SSH, the proxy and the stats page.
type Parameters struct {
	// Enabled installs the firewall if true, and removes it if false. Default: the nodes
	// stay as they are.
	Enabled *bool

	// Firewalld says whether hrun opens the cluster's ports in firewalld. True requires it
	// to run, and false removes hrun's rules from it. Default: on nodes that run
	// firewalld.
	Firewalld *bool

	Admins  []netip.Prefix // more networks that reach SSH and the stats page
	Clients []netip.Prefix // more networks that reach the proxy; 0.0.0.0/0 is all of IPv4

	// Accept lists other traffic to let in, as matches of nft(8), such as
	// "ip saddr 10.0.0.0/8 tcp dport 9100".
	Accept []string
}

// Node is the role of one node. Play [Node.Preflight] in an earlier stage: it
// keeps the firewall from locking hrun out.
type Node struct {
	Parameters
	Nodes []inventory.Host // all nodes, each with an Address
	Proxy haproxy.Proxy    // for the ports that it listens on
	Peers string           // traffic between the nodes, as a match of nft(8); empty means none

	Links       []Link         // corosync's traffic; unlike Peers, it applies to firewalld too
	VRRP        bool           // accept VRRP, in firewalld too
	VIPNetworks []netip.Prefix // networks that reach the proxy even without parameters
}

// Link is UDP traffic between the nodes.
type Link struct {
	Port int
	From []netip.Prefix // empty means the nodes' networks
}

const (
	table     = "hrun"
	rulesFile = "/etc/hrun-firewall.nft"
	unit      = "hrun-firewall.service"
	dropIn    = "hrun-firewall"
)

// unitBody loads the rules at boot. Enabling nftables.service instead would flush
// the tables of other programs. If that service is in use, this one follows it.
const unitBody = `# Written by hrun; changes are lost.
[Unit]
Description=Firewall of hrun
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
After=nftables.service
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/nft -f ` + rulesFile + `
ExecReload=/usr/sbin/nft -f ` + rulesFile + `

[Install]
WantedBy=sysinit.target nftables.service
`

// dropInBody loads the rules again whenever nftables.service has flushed all tables. A start
// of that service does not affect a unit that is already active.
const dropInBody = `# Written by hrun; changes are lost.
[Service]
ExecStartPost=-/usr/sbin/nft -f ` + rulesFile + `
ExecReload=-/usr/sbin/nft -f ` + rulesFile + "\n"

// On loads the rules, now and at boot, or removes them. It returns an error for
// invalid parameters.
func (n Node) On(h *recipes.Host) error {
	if err := n.check(); err != nil {
		return fmt.Errorf("firewall: %w", err)
	}
	h.Do(n.firewalld())
	switch {
	case n.Enabled == nil:
	case *n.Enabled:
		rules := nftables.Table{Name: table, Rules: n.rules(h.Host)}
		h.Do(
			packages.Set{Names: []string{"nftables"}},
			rules, // before the file, which so never holds rules that nft refuses
			file.Content{Path: rulesFile, Body: "# Written by hrun; changes are lost.\n" + rules.Text(), Mode: 0o644, Owner: "root:root"},
			systemd.UnitFile{Name: unit, Body: unitBody},
			systemd.DropIn{Unit: "nftables.service", Name: dropIn, Body: dropInBody},
			systemd.Running(unit),
		)
	default:
		h.Do(
			systemd.Off(unit),
			systemd.DropIn{Unit: "nftables.service", Name: dropIn, Absent: true},
			systemd.UnitFile{Name: unit, Absent: true},
			file.Absent{Path: rulesFile},
			nftables.Table{Name: table, Absent: true},
		)
	}
	return nil
}

// Preflight returns a read-only role that fails if the firewall would drop a new
// connection like the one of this run.
func (n Node) Preflight() recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if n.Enabled != nil && *n.Enabled {
			h.Do(admitted{n.sshService(h.Host), h.Connection.Kind == inventory.Local})
		}
		return nil
	})
}

func (n Node) check() error {
	if n.Enabled == nil && len(n.Accept) > 0 {
		return errors.New("accept has no effect without enabled: true")
	}
	if n.Enabled == nil && n.Firewalld == nil && len(n.Admins)+len(n.Clients) > 0 {
		return errors.New("admins and clients have no effect without enabled: true or firewalld: true")
	}
	if n.Enabled != nil && len(n.Nodes) == 0 {
		return errors.New("there are no nodes")
	}
	for _, network := range n.networks(slices.Concat(n.Admins, n.Clients)) {
		if !network.IsValid() {
			return errors.New("a network is empty, want one such as 192.0.2.0/24")
		}
	}
	for _, match := range n.Accept {
		if strings.TrimSpace(match) == "" || strings.ContainsAny(match, "\n;#") {
			return fmt.Errorf("accept: %q is not a single match, such as \"tcp dport 9100\"", match)
		}
	}
	return nil
}
