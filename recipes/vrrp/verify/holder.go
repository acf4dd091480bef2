package verify

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/keepalived"
)

// pool holds the nodes of one virtual router and their views.
type pool struct {
	recipe Recipe
	nodes  []*member             // those that could be asked, in the order of the inventory
	others []string              // those that could not
	own    map[netip.Addr]string // whose an address is that advertisements come from
	top    *member               // of the highest priority, whether or not it could be asked
	faults health.Faults
}

// member is a node and its view.
type member struct {
	keepalived.Named
	view
}

// holder checks which nodes hold the VIP, and which advertisements they receive.
func (r Recipe) holder(nodes []inventory.Host, routers []keepalived.Named) recipes.Deferred {
	vip := r.VIP.Addr()
	return health.Together("exactly one node holds "+vip.String(), nodes, r.look(), func(said []health.Said) (string, health.Faults) {
		p := pool{recipe: r, own: map[netip.Addr]string{}, others: health.Others(nodes, said)}
		for i, n := range routers {
			p.own[nodes[i].Address.Addr()] = n.Host
			m := &member{Named: n}
			if p.top == nil || n.Priority > p.top.Priority {
				p.top = m
			}
			for _, s := range said {
				if s.Host != n.Host {
					continue
				}
				var err error
				m.view, err = parse(s.Text)
				if err != nil {
					p.faults.Add(n.Host+": "+err.Error(), "")
					continue
				}
				p.nodes = append(p.nodes, m)
				for _, a := range m.own[m.Interface] {
					p.own[a] = n.Host
				}
			}
		}
		return p.judge(), p.faults
	})
}

func (p *pool) judge() string {
	var holders []*member
	for _, m := range p.nodes {
		p.judgePlaces(m)
		p.judgeStrangers(m)
		if len(m.places) > 0 {
			holders = append(holders, m)
		}
	}
	vip := p.recipe.VIP.Addr()
	switch len(holders) {
	case 0:
		p.faults.Add(health.Nobody(vip, p.others),
			"to hold the VIP, a node must run keepalived and haproxy, and reach the gateway if one is set; on the nodes, check journalctl -u keepalived")
		return ""
	case 1:
		p.judgeHolder(holders[0])
		return holders[0].Host
	}
	return p.judgeSplit(holders)
}

// hears reports whether one node hears the other, from whichever of its addresses.
func (p *pool) hears(one, other *member) bool {
	return slices.ContainsFunc(one.view.hears, func(a advertisement) bool { return p.own[a.from] == other.Host })
}

// judgePlaces checks that the VIP is only on the configured interface.
func (p *pool) judgePlaces(m *member) {
	want := p.recipe.VIP.String() + " on " + cmp.Or(m.VIPInterface, m.Interface)
	for _, place := range m.places {
		if place != want {
			p.faults.Add(fmt.Sprintf("%s has %s, want %s", m.Host, place, want), "on "+m.Host+", run: ip addr del "+strings.Replace(place, " on ", " dev ", 1))
		}
	}
}

// judgeStrangers checks that only the nodes advertise, with their configured
// priorities.
func (p *pool) judgeStrangers(m *member) {
	for _, a := range m.hears {
		host, known := p.own[a.from]
		if !known {
			p.faults.Add(fmt.Sprintf("%v is not one of the nodes, but also uses the router id %d, with the priority %d (seen by %s)", a.from, m.RouterID, a.priority, m.Host),
				"change the id of one virtual router, for example with "+p.recipe.Variable()+".router.router_id, or move them to separate networks")
			continue
		}
		for _, other := range p.nodes {
			if other.Host == host && a.priority != 0 && !other.mayAdvertise(a.priority) {
				p.faults.Add(fmt.Sprintf("%s advertises the priority %d, want %d: it has not read its configuration", host, a.priority, other.Priority),
					"on "+host+", run: systemctl reload keepalived")
			}
		}
	}
}

// mayAdvertise reports whether a priority is that of the node, or a lower one
// because of scripts or interfaces that fail there.
func (m *member) mayAdvertise(priority int) bool {
	return priority <= m.Priority && priority >= m.LowestPriority()
}

// judgeHolder checks that the active node is the preferred one, unless that reaches no
// backend, and that the others receive its advertisements.
func (p *pool) judgeHolder(m *member) {
	vip := p.recipe.VIP.Addr()
	if !m.runs {
		p.faults.Add(fmt.Sprintf("%s holds %v, but keepalived is not running there: a takeover will cause split-brain", m.Host, vip), "on "+m.Host+", run: systemctl restart keepalived")
	}
	if m.Host != p.top.Host && !m.NoPreempt && !p.top.cutOff {
		p.faults.Add(fmt.Sprintf("%s holds %v, which belongs to %s (priority %d): that node is unhealthy or cannot reach the others", m.Host, vip, p.top.Host, p.top.Priority),
			"fix the findings about "+p.top.Host+"; if there are none, check journalctl -u keepalived there")
	}
	for _, other := range p.nodes {
		if other != m && m.runs && other.runs && !p.hears(other, m) && !vip.Is6() {
			p.faults.Add(fmt.Sprintf("%s receives no advertisements from %s, and will claim %v too", other.Host, m.Host, vip), p.deaf())
		}
	}
}

// deaf returns the hint for lost advertisements.
func (p *pool) deaf() string {
	group := "224.0.0.18"
	if p.recipe.VIP.Addr().Is6() {
		group = "ff02::12"
	}
	return "repair the link between them, or allow VRRP on it: IP protocol 112, to " + group + " unless unicast: true is set"
}

// judgeSplit tells why several nodes hold the VIP.
func (p *pool) judgeSplit(holders []*member) string {
	var names []string
	hear := false
	for _, m := range holders {
		names = append(names, m.Host)
		for _, other := range holders {
			hear = hear || other != m && p.hears(m, other)
		}
	}
	all := strings.Join(names, " and ")
	why, remedy := " and cannot reach each other", p.deaf()+"; until then, run systemctl stop keepalived on one of them"
	switch dead := slices.IndexFunc(holders, func(m *member) bool { return !m.runs }); {
	case dead >= 0:
		why, remedy = ": keepalived has died on "+holders[dead].Host+" without releasing it", "on "+holders[dead].Host+", run: systemctl restart keepalived"
	case p.recipe.VIP.Addr().Is6():
		why = ": they cannot reach each other, or one of them hangs"
		remedy = "if other findings show drift or a pending handler, apply the recipe vrrp to this cluster; otherwise " + remedy
	case hear:
		why = ", although they can reach each other: a setting such as the password differs, or one of them hangs"
		remedy = "unless another finding names a node that hangs, apply the recipe vrrp to this cluster, which aligns the settings"
	}
	p.faults.Add(fmt.Sprintf("%s hold %v%s (split-brain)", all, p.recipe.VIP.Addr(), why), remedy)
	return all
}
