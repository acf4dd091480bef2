package hapx_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Only dangerous settings cause a warning.
func TestWarnings(t *testing.T) {
	const split, both, open = "both claim 192.168.4.20", "two may claim 192.168.4.20", "the default password"
	const race, ignored = "can fence the healthy one", "ignore lets a node that loses its link fence"
	no := false
	three := append(pair(), node("hapx-node03", "192.168.4.23/27"))
	closed := haproxy.Proxy{Stats: haproxy.Stats{Password: sh.NewSecret("hunter22")}}
	majority := corosync.Member{TwoNode: &no}
	fences := pacemaker.Service{Stonith: true}
	linked := corosync.Member{Links: []corosync.Link{{Addresses: map[string]netip.Addr{
		"hapx-node01": netip.MustParseAddr("10.0.0.1"), "hapx-node02": netip.MustParseAddr("10.0.0.2"),
	}}}}
	policy := func(s string) pacemaker.Service { return pacemaker.Service{QuorumPolicy: s} }
	for name, c := range map[string]struct {
		recipe hapx.Recipe
		three  bool
		want   []string
	}{
		"the classic setup":         {hapx.Recipe{}, false, []string{split, open}},
		"two that would stop":       {hapx.Recipe{Proxy: closed, Pacemaker: policy("stop")}, false, []string{split}},
		"another user":              {hapx.Recipe{Proxy: haproxy.Proxy{Stats: haproxy.Stats{User: "admins"}}, Corosync: majority}, false, []string{open}},
		"two of which one is shot":  {hapx.Recipe{Proxy: closed, Pacemaker: pacemaker.Service{Fencing: []pacemaker.Fencing{{ID: "p", Agent: "fence_virsh", Nodes: []string{"hapx-node01"}}}}}, false, []string{race, "no device fences hapx-node02: "}},
		"no page":                   {hapx.Recipe{Proxy: haproxy.Proxy{NoStats: true}, Corosync: majority}, false, nil},
		"two of which one shoots":   {hapx.Recipe{Proxy: closed, Pacemaker: fences}, false, []string{race}},
		"fencing and a second link": {hapx.Recipe{Proxy: closed, Pacemaker: fences, Corosync: linked}, false, nil},
		"three with fencing":        {hapx.Recipe{Proxy: closed, Pacemaker: fences}, true, nil},
		"three that fence anyway":   {hapx.Recipe{Proxy: closed, Pacemaker: pacemaker.Service{Stonith: true, QuorumPolicy: "ignore"}}, true, []string{ignored}},
		"three":                     {hapx.Recipe{Proxy: closed}, true, nil},
		"three that go on":          {hapx.Recipe{Proxy: closed, Pacemaker: policy("ignore")}, true, []string{both}},
		"three that go on as is":    {hapx.Recipe{Proxy: closed, Pacemaker: policy("freeze")}, true, []string{both}},
		"three that would be dead":  {hapx.Recipe{Proxy: closed, Pacemaker: policy("suicide")}, true, nil},
		"three, and the known word": {hapx.Recipe{}, true, []string{open}},
	} {
		hosts := pair()
		if c.three {
			hosts = three
		}
		p, err := build(t, c.recipe, hosts...)
		if err != nil {
			t.Fatal(err)
		}
		said := strings.Join(p.Warnings, "\n")
		for _, want := range c.want {
			if !strings.Contains(said, want) {
				t.Errorf("%s: %q is not said:\n%s", name, want, said)
			}
		}
		if len(p.Warnings) != len(c.want) || strings.Contains(said, "hunter22") {
			t.Errorf("%s: want %d warnings:\n%s", name, len(c.want), said)
		}
	}
}
