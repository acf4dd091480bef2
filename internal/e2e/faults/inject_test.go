//go:build soak

package faults_test

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
)

// The nodes' interfaces. The far one carries only a VIP, so a node that loses it is
// still a member, and hrun can reach it.
const mainNIC, farNIC = "eth0", "eth1"

const backend = "192.168.4.11"

// fault is something that goes wrong with a node.
type fault struct {
	name   string
	nic    string // the interface that it disconnects; mainNIC makes the node unreachable
	repair string // matches the hints that ask for it to be undone
	inject func(t *testing.T, c *cluster, node string) (undo func())
	in     func(layout) bool // where it can occur; nil means everywhere
	daemon *daemon           // the one that it strikes, if any
	heals  bool              // a healthy cluster must recover from it unaided
}

func faults() []fault {
	const back, link = `bring .* back|start the missing|is up and|are up and|power .* on|fix the (unreachable|failed) host`, `repair the (link|network)|cable|carrier|ip link set \S+ up`
	// The arbiter's daemon takes the place of two faults that resemble others.
	noArbiter := func(l layout) bool { return !l.arbiter }
	return append(daemonFaults(),
		fault{name: "crash", nic: mainNIC, repair: back, inject: crash},
		fault{name: "frozen_node", nic: mainNIC, repair: back, inject: freezeNode},
		fault{name: "link_down", nic: mainNIC, repair: back + "|" + link, inject: linkDown(mainNIC), in: noArbiter},
		fault{name: "no_carrier", nic: mainNIC, repair: back + "|" + link, inject: unplug(mainNIC)},
		fault{name: "vip_link_down", nic: farNIC, repair: link, inject: linkDown(farNIC), in: noArbiter},
		fault{name: "vip_no_carrier", nic: farNIC, repair: link, inject: unplug(farNIC)},
		fault{name: "full_disk", repair: `\bspace\b`, inject: fillDisk},
		fault{name: "deleted_vip", inject: deleteVIP, heals: true},
		fault{name: "no_backend", repair: `\b(routes?|firewalls?)\b`, inject: cutBackend, heals: true},
	)
}

// faults returns those that can occur in the layout.
func (l layout) faults() []fault {
	return slices.DeleteFunc(faults(), func(f fault) bool { return f.in != nil && !f.in(l) })
}

// needsActive reports whether the fault would find nothing to break on a passive node.
func (f fault) needsActive(l layout) bool {
	return f.name == "deleted_vip" || f.daemon != nil && f.daemon.name == "haproxy" && l.recipe == "hapx"
}

func crash(t *testing.T, c *cluster, node string) func() {
	c.powerOff(t, node)
	return func() { c.Apply(t, "vm") }
}

// powerOff stops a machine as a power failure would.
func (c *cluster) powerOff(t *testing.T, node string) {
	t.Helper()
	change, err := hypervisor.Crashed{Lab: c.Name, Machine: node, Cut: c.ports(t, node, mainNIC, farNIC).names()}.Plan("running")
	if err != nil {
		t.Fatal(err)
	}
	local(t, string(change.Script()))
}

// freezeNode stops all processes of a node. Its ports leave their bridges too, because
// a container's kernel would go on answering for its addresses.
func freezeNode(t *testing.T, c *cluster, node string) func() {
	ports := c.ports(t, node, mainNIC, farNIC)
	c.freeze(t, node, "1")
	for _, p := range ports {
		c.ip(t, "net", "link set "+p.Ifname+" nomaster")
	}
	return func() {
		for _, p := range ports {
			c.ip(t, "net", "link set "+p.Ifname+" master "+p.Master)
		}
		c.freeze(t, node, "0")
	}
}

func (c *cluster) freeze(t *testing.T, node, state string) {
	t.Helper()
	file := "/hrun/" + c.Name + "/machine/" + node + "/cgroup.freeze"
	if os.WriteFile("/sys/fs/cgroup/unified"+file, []byte(state), 0) != nil {
		if err := os.WriteFile("/sys/fs/cgroup"+file, []byte(state), 0); err != nil {
			t.Fatal(err)
		}
	}
}

// deleteVIP removes the main VIP, old or new, unless the change has been faster.
func deleteVIP(t *testing.T, c *cluster, node string) func() {
	for _, vip := range []string{firstVIP, movedVIP} {
		c.ip(t, node, "-4 addr flush dev "+mainNIC+" to "+vip+"/32")
	}
	return func() {}
}

// cutBackend keeps one node from reaching the only backend.
func cutBackend(t *testing.T, c *cluster, node string) func() {
	c.ip(t, node, "route add unreachable "+backend)
	return func() { c.ip(t, node, "route flush exact "+backend+"/32") } // a reboot may have removed it
}

func linkDown(nic string) func(*testing.T, *cluster, string) func() {
	return func(t *testing.T, c *cluster, node string) func() {
		c.ip(t, node, "link set "+nic+" down")
		return func() { c.ip(t, node, "link set "+nic+" up") }
	}
}

func unplug(nic string) func(*testing.T, *cluster, string) func() {
	return func(t *testing.T, c *cluster, node string) func() {
		port := c.ports(t, node, nic)[0].Ifname
		c.ip(t, "net", "link set "+port+" down")
		return func() { c.ip(t, "net", "link set "+port+" up") }
	}
}

// fillDisk fills the root file system, which holds /etc and /var.
func fillDisk(t *testing.T, c *cluster, node string) func() {
	const file = "/ballast"
	local(t, "! dd if=/dev/zero bs=1M of="+c.disk(node)+file)
	return func() { local(t, "rm "+c.disk(node)+file) }
}

// link is an interface, as ip -json describes it.
type link struct {
	Ifindex        int
	Peer           int `json:"link_index"`
	Ifname, Master string
}

type links []link

func (l links) names() (all []string) {
	for _, k := range l {
		all = append(all, k.Ifname)
	}
	return all
}

// ports returns the bridge ports that a node's interfaces are connected to.
func (c *cluster) ports(t *testing.T, node string, nics ...string) links {
	t.Helper()
	list := func(machine string) (all links) {
		if err := json.Unmarshal([]byte(c.ip(t, machine, "-json link show")), &all); err != nil {
			t.Fatal(err)
		}
		return all
	}
	inside := list(node)
	return slices.DeleteFunc(list("net"), func(port link) bool {
		return !slices.ContainsFunc(inside, func(k link) bool { return k.Peer == port.Ifindex && slices.Contains(nics, k.Ifname) })
	})
}

// ip runs ip in the network of a machine, or for "net", in that of the bridges.
func (c *cluster) ip(t *testing.T, machine, args string) string {
	t.Helper()
	return local(t, "ip -n "+hypervisor.Namespace(c.Name, machine)+" "+args)
}
