package vrrp_test

import (
	"fmt"
	"net/netip"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// node returns a host of the group vrrp.
func node(name, address string) inventory.Host {
	return inventory.Host{Name: name, Groups: []string{"vrrp"}, Address: netip.MustParsePrefix(address)}
}

func Example() {
	inv, err := inventory.New(node("lb1", "192.168.1.9/24"), node("lb2", "192.168.1.10/24"))
	if err != nil {
		fmt.Println(err)
		return
	}
	recipe := vrrp.Recipe{Auth: sh.NewSecret("42")}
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
	fmt.Println("the control plane is at", recipe.Endpoint())
	// Output:
	// --- preflight
	// pacemaker does not manage the nodes
	// interface eno1
	// a node can hold the VIPs
	// address 192.168.1.100 is not a stranger's
	// the clock is right
	// all nodes can take part in the change
	// addresses and ports of haproxy
	// all packages are available
	// --- nodes
	// SELinux boolean haproxy_connect_any, if needed
	// packages with dnf perl-interpreter perl-IO
	// SELinux module hrun_haproxy, if needed
	// hostname lb1
	// hosts entry 192.168.1.9
	// hosts entry 192.168.1.10
	// record of the members
	// packages curl
	// the VIPs stay in place while shared settings change
	// haproxy is responsive
	// directory /etc/haproxy
	// haproxy has loaded its files -> reload haproxy
	// file /etc/haproxy/haproxy.cfg -> reload haproxy, drop haproxy's rollback copy
	// firewalld rules
	// packages haproxy
	// file /usr/local/sbin/proxy-state
	// file /usr/local/sbin/proxy-loaded -> record haproxy's files
	// file /etc/tmpfiles.d/hrun-haproxy.conf
	// directory /run/haproxy
	// mount point /var/lib/haproxy/dev/log
	// drop-in 10-hrun of haproxy.service
	// unit haproxy
	// file /usr/local/sbin/proxy-watchdog -> restart proxy-watchdog
	// unit file proxy-watchdog.service -> restart proxy-watchdog
	// unit proxy-watchdog
	// systemd-networkd keeps the VIPs -> reload systemd-networkd
	// file /usr/local/sbin/vrrp-reaches-backend
	// file /usr/local/sbin/vrrp-backends -> restart vrrp-backends
	// unit file vrrp-backends.service -> restart vrrp-backends
	// unit vrrp-backends.service
	// keepalived is responsive
	// file /usr/local/sbin/vrrp-watchdog -> restart vrrp-watchdog
	// unit file vrrp-watchdog.service -> restart vrrp-watchdog
	// unit vrrp-watchdog.service
	// directory /usr/libexec
	// directory /usr/libexec/keepalived
	// file /usr/libexec/keepalived/heartbeat
	// file /usr/libexec/keepalived/backends-not
	// packages procps
	// directory /usr/libexec
	// directory /usr/libexec/keepalived
	// file /usr/libexec/keepalived/proxy-runs
	// directory /etc/keepalived
	// keepalived has loaded its configuration -> reload keepalived
	// file /etc/keepalived/keepalived.conf -> reload keepalived
	// packages keepalived
	// unit keepalived
	// drop-in 10-hrun of keepalived.service
	// no alerts
	// file /usr/local/sbin/vrrp-health
	// unit file vrrp-health.service
	// unit file vrrp-health.timer
	// unit vrrp-health.timer
	// directory /etc/kubernetes
	// file /etc/kubernetes/kubeadm-endpoint.yaml
	// then reload haproxy
	// then record haproxy's files
	// then drop haproxy's rollback copy
	// then restart proxy-watchdog
	// then reload systemd-networkd
	// then restart vrrp-backends
	// then restart vrrp-watchdog
	// then reload keepalived
	// --- proxy
	// reload of haproxy
	// --- agreement
	// all routers run with the same settings
	// --- election
	// the router takes part in elections
	// --- preferred router
	// wait until 192.168.1.100 is back
	// --- former VIPs
	// no former VIP is left
	// --- holders
	// the interfaces of the VIPs are up
	// keepalived takes part
	// exactly one node holds 192.168.1.100
	// --- service
	// haproxy runs
	// keepalived runs
	// duplicate haproxy instances
	// the control plane is at 192.168.1.100:6443
}
