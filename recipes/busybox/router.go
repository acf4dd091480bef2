package busybox

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Filter restricts the traffic to and through the gate. Replies always pass.
type Filter struct {
	// Input lists the interfaces on which the router itself accepts connections. SSH
	// stays open on all of them, so that hrun cannot lock itself out. Default: all.
	Input []string

	// Forward lists the directions in which the router forwards new connections.
	// Default: all.
	Forward []Direction
}

// Direction matches forwarded traffic by the gate's interfaces.
type Direction struct {
	From string // incoming interface; default: any
	To   string // outgoing interface; default: any
}

const rulesPath = "/etc/hrun-gate.nft"

// rulesUnit loads the rules at boot. It runs after nftables.service, which flushes
// all tables.
const rulesUnit = `# Written by hrun; changes are lost.
[Unit]
Description=NAT and packet filter of the gate
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
After=local-fs.target nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/nft -f ` + rulesPath + `

[Install]
WantedBy=sysinit.target
`

// rulesDropIn loads the rules again when nftables.service is started or reloaded later.
const rulesDropIn = `# Written by hrun; changes are lost.
[Service]
ExecStartPost=-/usr/sbin/nft -f ` + rulesPath + `
ExecReload=-/usr/sbin/nft -f ` + rulesPath + "\n"

// router loads the gate's rules before it enables forwarding.
func (p Parameters) router(h *recipes.Host) {
	if p.NAT != nil || p.Filter.Input != nil || p.Filter.Forward != nil {
		table := nftables.Table{Name: "hrun_gate", Rules: p.Filter.input(h.Connection.Port) + p.Filter.forward() + masquerade(p.NAT)}
		h.Do(
			packages.Set{Names: []string{"nftables"}}, table,
			file.Content{Path: rulesPath, Body: table.Text(), Mode: 0o644, Owner: "root:root"},
			systemd.UnitFile{Name: "hrun-gate.service", Body: rulesUnit},
			systemd.DropIn{Unit: "nftables.service", Name: "hrun-gate", Body: rulesDropIn},
			systemd.Unit{Name: "hrun-gate.service", Boot: systemd.Enabled},
		)
	}
	if p.Forward {
		h.Do(sysctl.Value{Key: "net.ipv4.ip_forward", Value: "1"})
	}
}

const acceptReplies = "ct state established,related accept"

// input returns the input chain. It opens port 22 as well as the inventory's SSH
// port, which may be forwarded to it.
func (f Filter) input(sshPort int) string {
	if f.Input == nil {
		return ""
	}
	rules := []string{
		acceptReplies, `iifname "lo" accept`,
		"icmpv6 type { nd-router-advert, nd-neighbor-solicit, nd-neighbor-advert } accept",
		"tcp dport 22 accept",
	}
	if sshPort != 0 && sshPort != 22 {
		rules = append(rules, fmt.Sprintf("tcp dport %d accept", sshPort))
	}
	for _, nic := range f.Input {
		rules = append(rules, Direction{From: nic}.rule("accept"))
	}
	return chain("input", "type filter hook input priority filter; policy drop;", rules)
}

func (f Filter) forward() string {
	if f.Forward == nil {
		return ""
	}
	rules := []string{acceptReplies}
	for _, d := range f.Forward {
		rules = append(rules, d.rule("accept"))
	}
	return chain("forward", "type filter hook forward priority filter; policy drop;", rules)
}

func masquerade(nics []string) string {
	var rules []string
	for _, nic := range nics {
		rules = append(rules, Direction{To: nic}.rule("masquerade"))
	}
	return chain("postrouting", "type nat hook postrouting priority srcnat;", rules)
}

func (d Direction) rule(action string) string {
	var match string
	if d.From != "" {
		match += fmt.Sprintf("iifname %q ", d.From)
	}
	if d.To != "" {
		match += fmt.Sprintf("oifname %q ", d.To)
	}
	return match + action
}

func chain(name, hook string, rules []string) string {
	return fmt.Sprintf("chain %s {\n\t%s\n}\n", name, strings.Join(append([]string{hook}, rules...), "\n\t"))
}
