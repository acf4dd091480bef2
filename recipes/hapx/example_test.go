package hapx_test

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// node returns a host of the group hapx.
func node(name, address string) inventory.Host {
	return inventory.Host{Name: name, Groups: []string{"hapx"}, Address: netip.MustParsePrefix(address)}
}

func Example() {
	inv, err := inventory.New(node("hapx-node01", "192.168.4.21/27"), node("hapx-node02", "192.168.4.22/27"))
	if err != nil {
		fmt.Println(err)
		return
	}
	recipe := hapx.Recipe{AuthKey: sh.NewSecret(strings.Repeat("x", 256))} // all else is as in the classic setup
	play, err := recipes.Build(inv, nil, recipe)
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, stage := range play.Stages {
		fmt.Println("---", stage.Name)
		fmt.Print(recipestest.Outline(stage.Hosts[0]))
		for _, handler := range stage.Hosts[0].Handlers {
			fmt.Println("then", handler.Name)
		}
	}
	// Output:
	// --- cluster daemons
	// no cluster daemon is frozen
	// --- availability
	// service availability
	// --- preflight
	// keepalived does not manage the nodes
	// interface enp0s3.41
	// a node can hold the VIPs
	// address 192.168.4.20 is not a stranger's
	// the clock is right
	// members of haproxy-cluster
	// corosync can open its log
	// existing resources
	// name servers of haproxy
	// addresses and ports of haproxy
	// all packages are available
	// --- preflight of the change
	// all nodes can take part in a change
	// --- preflight of the cluster
	// the cluster is not split
	// --- maintenance watchdog
	// file /usr/local/sbin/hrun-maintenance -> restart hrun-maintenance
	// unit file hrun-maintenance.service -> restart hrun-maintenance
	// unit hrun-maintenance
	// pacemaker saves its configuration
	// then restart hrun-maintenance
	// --- nodes
	// SELinux boolean haproxy_connect_any, if needed
	// packages with dnf perl-interpreter perl-IO
	// SELinux module hrun_haproxy, if needed
	// hostname hapx-node01
	// hosts entry 192.168.4.21
	// hosts entry 192.168.4.22
	// packages curl
	// file /usr/local/sbin/hrun-links -> restart hrun-links
	// file /etc/systemd/system/hrun-links.service -> restart hrun-links
	// unit hrun-links.service
	// quorum without a device
	// unit corosync-qdevice
	// absent /etc/corosync/qdevice
	// file /usr/local/sbin/hrun-started -> record the settings of corosync
	// directory /etc/systemd/system/corosync.service.d
	// file /etc/systemd/system/corosync.service.d/10-hrun.conf -> record the settings of corosync
	// directory /etc/corosync
	// directory of corosync's log
	// corosync has loaded its key and transport -> enter maintenance mode, restart corosync everywhere, restart pacemaker, leave maintenance mode
	// corosync has loaded its startup settings -> enter maintenance mode, reload corosync, restart corosync, restart pacemaker, leave maintenance mode
	// corosync has loaded its node list -> enter maintenance mode, reload corosync, leave maintenance mode
	// corosync has loaded its other settings -> reload corosync
	// corosync key
	// file /etc/corosync/authkey -> enter maintenance mode, restart corosync everywhere, restart pacemaker, leave maintenance mode
	// corosync transport -> enter maintenance mode, restart corosync everywhere, restart pacemaker, leave maintenance mode
	// corosync settings of the start -> enter maintenance mode, reload corosync, restart corosync, restart pacemaker, leave maintenance mode
	// corosync node list -> enter maintenance mode, reload corosync, leave maintenance mode
	// file /etc/corosync/corosync.conf -> reload corosync
	// packages corosync
	// unit corosync
	// haproxy is responsive
	// directory /etc/haproxy
	// haproxy has loaded its files -> reload haproxy
	// file /etc/haproxy/haproxy.cfg -> reload haproxy, drop haproxy's rollback copy
	// firewalld rules
	// packages haproxy
	// file /usr/local/sbin/proxy-state
	// file /usr/local/sbin/proxy-loaded -> record haproxy's files
	// directory /usr/lib/ocf
	// directory /usr/lib/ocf/resource.d
	// directory /usr/lib/ocf/resource.d/heartbeat
	// file /usr/lib/ocf/resource.d/heartbeat/haproxy
	// unit haproxy
	// packages pacemaker crmsh
	// agent IPaddr2
	// unit pacemaker
	// no hooks of an earlier hrun-guard
	// file /usr/local/sbin/hrun-guard -> restart hrun-guard
	// file /etc/systemd/system/hrun-guard.service -> restart hrun-guard
	// unit hrun-guard.service
	// no alerts
	// file /usr/local/sbin/hrun-reach
	// file /usr/local/sbin/hrun-backends -> restart hrun-backends
	// file /etc/systemd/system/hrun-backends.service -> restart hrun-backends
	// unit hrun-backends.service
	// systemd-networkd keeps the VIPs -> reload systemd-networkd
	// then restart hrun-links
	// then record the settings of corosync
	// then enter maintenance mode
	// then restart corosync everywhere
	// then reload corosync
	// then restart corosync
	// then restart pacemaker
	// then leave maintenance mode
	// then reload haproxy
	// then record haproxy's files
	// then drop haproxy's rollback copy
	// then restart hrun-guard
	// then restart hrun-backends
	// then reload systemd-networkd
	// --- maintenance mode
	// no unfinished cluster change
	// --- proxy
	// reload of haproxy
	// --- membership
	// the cluster is not split
	// --- resources
	// wait until the cluster of hapx-node01, hapx-node02 is formed
	// cluster configuration
	// --- former VIPs
	// no former VIP is left
	// --- reloads
	// directory /etc/systemd/system/haproxy.service.d
	// file /etc/systemd/system/haproxy.service.d/10-hrun.conf
	// systemctl reloads the cluster's haproxy
	// --- service
	// resources are started
	// duplicate haproxy instances
	// --- holders
	// each VIP has exactly one holder
	// --- interfaces
	// the interfaces of the VIPs are up
}
