package firewall

import (
	"net/netip"
	"strings"
	"testing"
)

// zones is firewall-cmd --list-all-zones, abridged.
const zones = `drop (active)
  target: DROP
  interfaces:
  sources: 198.51.100.0/24

home
  target: default
  interfaces:
  rich rules:
	rule priority="30100" old accept

internal (active)
  target: default
  sources: 192.0.2.0/24

public (default)
  target: default
  rich rules:
	rule family="ipv4" priority="30100" new accept
	rule foreign accept

trusted (active)
  target: ACCEPT
  interfaces: docker0

work (active)
  target: DROP
  interfaces: eth1
`

func TestFirewalldZones(t *testing.T) {
	task := richRules{Priority: nodePriority, Rules: []string{`family="ipv4" new accept`}}
	const added = `: rule priority="30100" family="ipv4" new accept` + "\n"
	for shared, removed := range map[bool]string{false: "home: rule priority=\"30100\" old accept\n", true: ""} {
		task.Shared = shared
		c, err := task.Plan("public\n" + zones + "== permanent\n" + zones)
		if err != nil || len(c.Steps) != 2 {
			t.Fatal(c, err)
		}
		for _, s := range c.Steps {
			if s.Was != removed || s.Want != "internal"+added+"work"+added {
				t.Errorf("shared %t, %s: removes\n%sadds\n%s", shared, s.Field, s.Was, s.Want)
			}
		}
	}
}

func TestFirewalldRules(t *testing.T) {
	n := example()
	n.Links = []Link{{Port: 5405}, {Port: 5406, From: []netip.Prefix{netip.MustParsePrefix("2001:db8:1::2/128")}}}
	const want = `family="ipv4" source address="192.0.2.0/30" port port="6443" protocol="tcp" accept
family="ipv4" source address="192.0.2.5/32" port port="6443" protocol="tcp" accept
family="ipv4" source address="192.0.2.0/30" port port="32700" protocol="tcp" accept
family="ipv4" source address="192.0.2.4/32" port port="32700" protocol="tcp" accept
family="ipv6" source address="2001:db8::/64" port port="32700" protocol="tcp" accept
family="ipv4" source address="192.0.2.0/30" port port="5405" protocol="udp" accept
family="ipv6" source address="2001:db8:1::2/128" port port="5406" protocol="udp" accept`
	if got := strings.Join(n.firewalld().Rules, "\n"); got != want {
		t.Errorf("the rules are\n%s", got)
	}
	for _, n.Firewalld = range []*bool{nil, new(true)} {
		if _, err := n.firewalld().Plan(""); (err != nil) != (n.Firewalld != nil) {
			t.Errorf("firewalld is stopped, required %t: %v", n.Firewalld != nil, err)
		}
	}
}
