//go:build lab

package clustertest

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// Cluster is a lab with two nodes and the bastion busybox.
type Cluster struct {
	*labtest.Lab
	Recipe string // hapx or vrrp
	Nodes  [2]string
	VIP    string
	Page   string // a URL at the VIP
}

func (c Cluster) daemons() string {
	if c.Recipe == "vrrp" {
		return "keepalived"
	}
	return "pacemaker corosync"
}

// holds is a script that succeeds on a node with the VIP.
func (c Cluster) holds() string { return `[ -n "$(ip -o address show to ` + c.VIP + `)" ]` }

// roles waits until one node holds the VIP, and the service answers.
func (c Cluster) roles(t *testing.T) (active, passive string) {
	t.Helper()
	labtest.Await(t, 2*time.Minute, "one node holds the VIP", func() (string, bool) {
		active, passive = "", ""
		for _, node := range c.Nodes {
			if strings.Contains(c.On(t, node, "ip -o address show"), " "+c.VIP+"/") {
				active = node
			} else {
				passive = node
			}
		}
		return "active: " + active, active != "" && passive != ""
	})
	c.Eventually(t, "busybox", "ip neigh flush to "+c.VIP+"; curl -ksf -m 5 -o /dev/null "+c.Page)
	return active, passive
}

// lossless fails the test if a client loses a request during the change.
func (c Cluster) lossless(t *testing.T, what string, change func()) {
	t.Helper()
	c.roles(t)
	clients := c.Watch(t, "busybox", c.Page, 10*time.Second)
	change()
	seen := clients.End(t)
	t.Logf("%s: %+v", what, seen)
	if seen.Lost > 0 || seen.Asked == 0 {
		t.Errorf("%s has lost %d of %d requests", what, seen.Lost, seen.Asked)
	}
}
