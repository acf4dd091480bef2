//go:build soak

package nodes_test

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// cutOff isolates the active node, which is not the coordinator, for 30 s. The majority takes over,
// and the node stops its resources and then rejoins.
func (l trial) cutOff(t *testing.T, nodes []string) {
	active := l.active(t, nodes[0])
	if strings.Contains(l.On(t, active, "crmadmin --dc_lookup"), active) {
		// The coordinator is quick to stop what it runs. Have another one be active.
		l.On(t, active, "crm_resource --resource haproxy-resource --move && crm_resource --wait --timeout=60s && crm_resource --resource haproxy-resource --clear && crm_resource --wait --timeout=60s")
		active = l.active(t, nodes[0])
	}
	others := slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == active })
	w := l.watch(t, nodes, func() {
		for _, n := range others {
			l.Cut(t, active, n)
		}
		l.Eventually(t, others[0], "crm_resource --resource haproxy-resource --locate | grep 'running on' | grep -v "+active)
		l.Eventually(t, active, "! ip -o -4 addr show | grep ' 192.168.4.20/'")
		l.Mend(t, nodes...)
		l.Eventually(t, active, "crm_mon -1 | grep -q 'Online: .*"+nodes[0]+" "+nodes[1]+" "+nodes[2]+"'")
	})
	w.bound(t, "cut off", time.Minute)
}
