//go:build lab

package cluster_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// fault is something wrong with a cluster that was healthy. In its texts, ACTIVE and
// PASSIVE stand for the names of the nodes.
type fault struct {
	name   string
	on     string // machine
	inject string // script
	cure   string // script, after which the cluster is healthy again, perhaps not at once; empty: the recipe hapx
	want   string // what must be said, between bars
}

// round is a set of faults that do not hide each other, so that verify must report all
// of them at once.
type round struct {
	name   string
	faults []fault
}

// faults returns a part for each round.
func (c *cluster) faults() (parts []part) {
	for _, r := range rounds() {
		parts = append(parts, part{r.name, func(t *testing.T) { c.expectFaults(t, r.faults) }})
	}
	return parts
}

func rounds() []round {
	const conf, cfg, key = "/etc/corosync/corosync.conf", "/etc/haproxy/haproxy.cfg", "/etc/corosync/authkey"
	changed := func(name, on, file, change, want string) fault {
		return fault{name, on, "cp -p " + file + " " + file + ".kept && " + change + " " + file, "mv " + file + ".kept " + file, want}
	}
	const settle = " && crm_resource --wait"
	return []round{
		{"not as described", []fault{
			changed("wrong key", "PASSIVE", key, "head -c 256 /dev/urandom >", "PASSIVE: nodes: file "+key),
			changed("other configuration of corosync", "PASSIVE", conf, "sed -i 's/token: .*/token: 9000/'", "PASSIVE: nodes: file "+conf),
			changed("other configuration of haproxy", "PASSIVE", cfg, "sed -i 's/timeout connect .*/timeout connect 9s/'", "PASSIVE: nodes: file "+cfg),
			changed("peer forgotten", "ACTIVE", "/etc/hosts", "sed -i /PASSIVE/d", "ACTIVE: nodes: hosts entry"),
			{"agent missing", "PASSIVE", "mv /usr/lib/ocf/resource.d/heartbeat/haproxy /root/kept", "mv /root/kept /usr/lib/ocf/resource.d/heartbeat/haproxy",
				"PASSIVE: nodes: file /usr/lib/ocf/resource.d/heartbeat/haproxy"},
			{"no reloads after a boot", "PASSIVE", "systemctl disable haproxy", "systemctl enable haproxy", "PASSIVE: reloads: systemctl reloads the cluster's haproxy"},
			{"pacemaker not started at boot", "PASSIVE", "systemctl disable pacemaker", "systemctl enable pacemaker", `PASSIVE: nodes: unit pacemaker: boot is "disabled", want "enabled"`},
			{"pending reload", "ACTIVE", "echo \"$(cat /proc/sys/kernel/random/boot_id) -\" >/var/lib/hrun/owed/to-reload+haproxy", "rm /var/lib/hrun/owed/to-reload+haproxy", "ACTIVE: nodes: handler reload haproxy|still pending"},
			{"cluster configured otherwise", "ACTIVE", "crm_attribute --name no-quorum-policy --update stop", "crm_attribute --name no-quorum-policy --update ignore", "ACTIVE: resources: cluster configuration"},
		}},
		{"machines", []fault{
			changed("key for all to read", "PASSIVE", key, "chmod 644", "PASSIVE: nodes: file "+key),
			changed("refused configuration of haproxy", "PASSIVE", cfg, "echo nonsense >>", "PASSIVE: machines: haproxy accepts its configuration: it would not start: |unknown keyword 'nonsense'"),
			{"server down", "busybox", "systemctl stop api-server@kube-mast01", "systemctl start api-server@kube-mast01", "1 of 3 servers are not up: kube-mast01 DOWN: L4CON Connection refused|ACTIVE: machines: servers of kubernetes-master-nodes"},
			{"clocks apart", "PASSIVE", `printf '#!/bin/sh\ncase $* in +%%s) exec /bin/date -d "+1 hour" +%%s ;; esac\nexec /bin/date "$@"\n' >/usr/local/bin/date && chmod 755 /usr/local/bin/date`, "rm /usr/local/bin/date",
				"cluster: the nodes' clocks are together: the clock of PASSIVE is 1h0m0s ahead of that of ACTIVE|PASSIVE: preflight: the clock is right"},
			{"full disk", "PASSIVE", "mount -t tmpfs -o size=64k none /var/tmp && dd if=/dev/zero of=/var/tmp/full bs=1k count=64", "umount /var/tmp", "PASSIVE: machines: room on the file systems: /var/tmp is full: 100 %"},
			{"read-only disk", "ACTIVE", "mount -t tmpfs -o ro none /var/tmp", "umount /var/tmp", "ACTIVE: machines: room on the file systems: /var/tmp cannot be written to"},
		}},
		{"haproxy and the address", []fault{
			{"haproxy hangs", "ACTIVE", "crm_attribute --name maintenance-mode --update true" + settle + " && pkill -STOP " + clustertest.ProxyProcesses, // or it would be replaced
				"pkill -CONT " + clustertest.ProxyProcesses + " && crm_attribute --name maintenance-mode --delete" + settle, "busybox: service: expect that http://192.168.4.20:32700/ answers 200 to admin: condition not met"},
			{"second haproxy", "PASSIVE", "systemd-run --unit=second -p Type=notify /usr/sbin/haproxy -Ws -f " + cfg, "systemctl stop second", "PASSIVE: machines: haproxy is where the address is: haproxy runs here, and 192.168.4.20 is not here"},
			{"address on another interface", "ACTIVE", "ip addr add 192.168.4.20/32 dev lo", "ip addr del 192.168.4.20/32 dev lo",
				"ACTIVE has 192.168.4.20/32 on lo and 192.168.4.20/27 on enp0s3.41, want 192.168.4.20/27 on enp0s3.41 and nowhere else"},
		}},
		{"the address twice", []fault{
			{"address on both nodes", "PASSIVE", "ip addr add 192.168.4.20/27 dev enp0s3.41", "ip addr del 192.168.4.20/27 dev enp0s3.41",
				"2 nodes hold 192.168.4.20|ACTIVE since |PASSIVE: machines: haproxy is where the address is: 192.168.4.20 is here, and haproxy does not run here"},
		}},
		{"resources", []fault{
			{"failed action", "ACTIVE", "crm_resource --fail --resource haproxy-resource --node ACTIVE" + settle, "crm_resource --cleanup --resource haproxy-resource --node ACTIVE" + settle,
				"asyncmon of haproxy-resource failed on ACTIVE|crm_resource --cleanup --resource haproxy-resource --node ACTIVE"},
			{"resource banned", "ACTIVE", "crm resource ban virtual-ip-resource PASSIVE" + settle, "crm_resource --clear --resource virtual-ip-resource", "cli-ban-virtual-ip-resource-on-PASSIVE keeps virtual-ip-resource off PASSIVE"},
			{"standby", "ACTIVE", "crm node standby PASSIVE" + settle, "crm_standby --delete --node PASSIVE" + settle, "PASSIVE is in standby|crm_standby --delete --node PASSIVE"},
			{"resource unmanaged", "ACTIVE", "crm resource unmanage haproxy-resource", "crm_resource --meta --delete-parameter is-managed --resource haproxy-resource", "haproxy-resource is unmanaged"},
		}},
		{"maintenance", []fault{
			{"node in maintenance", "ACTIVE", "crm --force node maintenance PASSIVE" + settle, "crm_attribute --name maintenance --delete --node PASSIVE" + settle, "PASSIVE is in maintenance"},
			{"maintenance mode", "ACTIVE", "crm_attribute --name maintenance-mode --update true", "crm_attribute --name maintenance-mode --delete" + settle, "maintenance-mode is on"},
		}},
		{"stopped", []fault{
			{"resource stopped", "ACTIVE", "crm resource stop haproxy-resource" + settle, "crm_resource --meta --delete-parameter target-role --resource haproxy-resource" + settle, "haproxy-resource does not run: its target-role is Stopped"},
			{"all resources stopped", "ACTIVE", "crm_attribute --name stop-all-resources --update true" + settle, "crm_attribute --name stop-all-resources --delete" + settle,
				"stop-all-resources is on|no node holds 192.168.4.20|virtual-ip-resource does not run|expect that port 6443 of 192.168.4.20 is open: condition not met"},
		}},
		{"moved", []fault{
			{"resource moved", "ACTIVE", "crm resource move virtual-ip-resource PASSIVE" + settle, "crm_resource --clear --resource virtual-ip-resource", "keeps virtual-ip-resource on PASSIVE"},
		}},
		{"pacemaker", []fault{
			{"pacemaker stopped", "PASSIVE", "systemctl stop pacemaker", "systemctl start pacemaker",
				`PASSIVE: nodes: unit pacemaker: state is "inactive"|PASSIVE: pacemaker does not answer|PASSIVE is offline`},
			{"package removed", "PASSIVE", "dpkg --remove --force-depends crmsh 2>&1", "", "PASSIVE: nodes: packages pacemaker crmsh"},
		}},
		{"corosync", []fault{
			{"corosync stopped", "PASSIVE", "systemctl stop corosync", "systemctl start pacemaker",
				`PASSIVE: nodes: unit corosync: state is "inactive"|only 1 of 2 votes are present; missing: PASSIVE|ACTIVE: links: links of corosync: link 0 from |to PASSIVE is disconnected|PASSIVE: links: links of corosync: corosync does not answer`},
		}},
	}
}

// expectFaults injects the faults into a healthy cluster, expects verify to report each,
// cures them, and expects it to find nothing any more.
func (c *cluster) expectFaults(t *testing.T, faults []fault) {
	c.elect(t)
	var wants []string
	for _, f := range faults {
		t.Log(f.name)
		c.On(t, c.named(f.on), "{ "+c.named(f.inject)+"\n} >/dev/null")
		wants = append(wants, strings.Split(f.want, "|")...)
	}
	c.expectFindings(t, wants...)
	for _, f := range slices.Backward(faults) {
		if f.cure == "" {
			c.Apply(t, "hapx")
		} else {
			c.On(t, c.named(f.on), "{ "+c.named(f.cure)+"\n} >/dev/null")
		}
	}
	c.await(t, 0)
}

// expectFindings waits until each text is in a failure of verify, not just in a warning or a healthy
// result.
func (c *cluster) expectFindings(t *testing.T, wants ...string) {
	t.Helper()
	labtest.Await(t, 90*time.Second, "all of it is found", func() (string, bool) {
		events, code := c.Events(t, "hapx/verify", "--timeout", "3")
		said := labtest.Failures(events)
		missing := slices.DeleteFunc(slices.Clone(wants), func(want string) bool { return strings.Contains(said, c.named(want)) })
		return fmt.Sprintf("exit %d, no finding says %q:\n%s", code, missing, said), code == 2 && len(missing) == 0
	})
}

// noQuorum has one node start alone, without quorum.
func (c *cluster) noQuorum(t *testing.T) {
	c.elect(t)
	c.On(t, c.passive, "systemctl stop corosync")
	c.On(t, c.active, "systemctl restart corosync")
	c.await(t, 2, "there is no quorum: 1 of 2 votes; missing: PASSIVE; pacemaker may run resources anyway")
	c.On(t, c.passive, "systemctl start pacemaker")
	c.await(t, 0)
}

// unreachable shows that a node that cannot be reached keeps nothing from being
// told of the other.
func (c *cluster) unreachable(t *testing.T) {
	c.elect(t)
	c.Cut(t, "busybox", c.passive)
	c.On(t, c.active, "crm resource unmanage haproxy-resource")
	out := c.await(t, 2, "not checked: PASSIVE", "haproxy-resource is unmanaged", "2 of 2 votes")
	if !strings.Contains(out, "unreachable  "+c.passive) {
		t.Errorf("%s is not said to be unreachable:\n%s", c.passive, out)
	}
	c.On(t, c.active, "crm_resource --meta --delete-parameter is-managed --resource haproxy-resource")
	c.await(t, 4, "not checked: PASSIVE")
	c.Mend(t, "busybox", c.passive)
	c.await(t, 0)
}

// split cuts the link between the nodes: with the configuration of the
// document both then hold the address.
func (c *cluster) split(t *testing.T) {
	c.elect(t)
	c.Cut(t, c.active, c.passive)
	c.await(t, 2, "the cluster is split: ", "with the coordinator ACTIVE, with quorum, online: ACTIVE", "with the coordinator PASSIVE, with quorum, online: PASSIVE",
		"2 nodes hold 192.168.4.20", "ACTIVE since ", "PASSIVE since ", "to PASSIVE is disconnected", "to ACTIVE is disconnected", "repair the link between the nodes")
	c.expectRefusals(t, first+" sees only itself, with quorum", vip+" is on "+first+" and "+second)
	c.Mend(t, c.active, c.passive)
	c.await(t, 0)
}
