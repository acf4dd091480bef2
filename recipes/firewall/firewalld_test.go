package firewall

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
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

func TestClosingVRRPWaitsForTheElection(t *testing.T) {
	const zone, rule = "public\n", "\trule " + nodePriority + " " + vrrp + " accept\n"
	for name, c := range map[string]struct {
		task       richRules
		now, saved string
		waits      bool
	}{
		"removed":      {richRules{Priority: nodePriority}, rule, rule, true},
		"only now":     {richRules{Priority: nodePriority}, rule, "", true},
		"only at boot": {richRules{Priority: nodePriority}, "", rule, false},
		"added":        {richRules{Priority: nodePriority, Rules: []string{vrrp + " accept"}}, "", "", false},
	} {
		change, err := c.task.Plan(zone + zone + c.now + "== permanent\n" + zone + c.saved)
		if err != nil || change.Empty() {
			t.Fatalf("%s: %v, %v", name, change, err)
		}
		if strings.Contains(string(change.Script()), string(awaitElection)) != c.waits {
			t.Errorf("%s: the script is\n%s", name, change.Script())
		}
	}
}

func TestElectionTakesTheLongestInterval(t *testing.T) {
	config := filepath.Join(t.TempDir(), "keepalived.conf")
	script := sh.Script(strings.ReplaceAll(string(awaitElection), keepalivedConfig, config))
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		for text, want := range map[string]string{"  advert_int 0.5\n": "3\n", "advert_int 10\nadvert_int 2\n": "41\n"} {
			err := os.WriteFile(config, []byte(text), 0o644)
			r := h.Run(`sleep() { echo "$1"; }; ` + script)
			if err != nil || r.Stdout != want {
				t.Errorf("%s, %q: %v, %+v", kind, text, err, r)
			}
		}
	}
}
