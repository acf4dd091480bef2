//go:build lab && soak

// Package layouts_test runs several clusters with several VIPs on real daemons.
package layouts_test

import (
	"fmt"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// clusters are added to examples/upstream.yaml.
const clusters = `    edge:
      hosts:
        edge1: {hrun_address: 192.168.4.133/25}
        edge2: {hrun_address: 192.168.4.134/25}
      vars: {hrun_via: busybox, vm_machine: {gateway: 192.168.4.254}}
    balancers:
      hosts:
        lb1: {hrun_address: 192.168.4.135/25}
        lb2: {hrun_address: 192.168.4.136/25}
      vars: {hrun_via: busybox, vm_machine: {gateway: 192.168.4.254}}

  vars:
    hapx_edge:
      addresses: []
      vip: fd41::20/64
      vip_networks: ["fd41::/64", 192.168.4.0/27]
      proxy: {bind: "[::]:6443", stats: {bind: "[::]:32700"}}
    vrrp_web:
      addresses: []
      group: balancers
      vip: 192.168.4.10/27
      nic: enp0s3.41
      peer_nic: enp0s3.43
      vip_networks: ["fd41::/64", 192.168.4.0/27]
      router: {router_id: 60}
      proxy: {servers: [{name: api, address: "192.168.1.11:6443"}]}
    vm:
`

type site struct{ *labtest.Lab }

func start(t *testing.T) site {
	l := labtest.Start(t, "../../../examples/upstream.yaml", "  vars:\n    vm:\n", clusters,
		"        hapx:\n", "        hapx:\n        edge:\n        balancers:\n", "hapx-node02]", "hapx-node02, edge1, edge2, lb1, lb2]")
	return site{l}
}

func TestSoakLayouts(t *testing.T) {
	s := start(t)
	for _, part := range []struct {
		name string
		test func(*testing.T)
	}{
		{"Up", s.up}, {"IPv6Takeover", s.ipv6Takeover}, {"Refused", s.refused}, {"PacemakerAddresses", s.pacemakerAddresses}, {"VRRPAddresses", s.vrrpAddresses},
		{"Instances", s.instances}, {"VRRPHolders", s.vrrpHolders}, {"VRRPMainVIP", s.vrrpMainVIP},
		{"Links", s.links}, {"FormerVIP", s.formerVIP}, {"VRRPChanges", s.vrrpChanges},
	} {
		if !t.Run(part.name, part.test) {
			break // the next one builds on it
		}
	}
}

func healthz(vip string) string { return "https://" + net.JoinHostPort(vip, "6443") + "/healthz" }

// serves waits until an API server answers at each VIP.
func (s site) serves(t *testing.T, vips ...string) {
	t.Helper()
	for _, vip := range vips {
		s.Eventually(t, "busybox", "curl -gksf -m 5 '"+healthz(vip)+"'")
	}
}

// undisturbed applies recipes, and fails if clients of the VIPs lose a request.
func (s site) undisturbed(t *testing.T, vips []string, args ...string) {
	t.Helper()
	s.serves(t, vips...)
	var clients []*labtest.Clients
	for _, vip := range vips {
		clients = append(clients, s.Watch(t, "busybox", healthz(vip), 5*time.Second))
	}
	s.Apply(t, args...)
	for i, c := range clients {
		seen := c.End(t)
		t.Logf("%s lost %d of %d requests; longest gap %v", vips[i], seen.Lost, seen.Asked, seen.Longest)
		if seen.Lost > 0 || seen.Asked == 0 {
			t.Errorf("%v disturbed %s", args, vips[i])
		}
	}
}

func (s site) fails(t *testing.T, code int, want string, args ...string) {
	t.Helper()
	out, errs, got := s.Run(t, append([]string{"apply"}, args...)...)
	out += errs
	if got != code || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
		t.Errorf("%v: exit %d, want %d and %q:\n%s", args, got, code, want, out)
	}
}

func (s site) gone(t *testing.T, vip string, nodes ...string) {
	t.Helper()
	for _, node := range nodes {
		s.Eventually(t, node, `[ -z "$(ip -o addr show to `+vip+`)" ]`)
	}
}

// addresses sets a cluster's additional VIPs in the inventory.
func (s site) addresses(t *testing.T, variable string, vips ...string) {
	t.Helper()
	text, err := os.ReadFile(s.Inventory)
	if err != nil {
		t.Fatal(err)
	}
	key, items := variable+":\n      addresses: ", ""
	for _, vip := range vips {
		items += fmt.Sprintf("{vip: %q},", vip)
	}
	s.Edit(t, string(regexp.MustCompile(key+".*").Find(text)), key+"["+items+"]")
}

func (s site) up(t *testing.T) {
	s.Apply(t, "busybox")
	s.On(t, "busybox", "ip addr replace fd41::1/64 dev enp0s3.41 nodad")
	s.Apply(t, "hapx", "hapx@edge", "vrrp@web")
	s.serves(t, "192.168.4.20", "fd41::20", "192.168.4.10")
	events, code := s.Events(t, "hapx", "hapx@edge", "vrrp@web")
	if c := labtest.Total(events); code != 0 || c.Changed != 0 || c.Trips != 1 {
		t.Errorf("the second run exits %d: %+v", code, events[len(events)-1].Hosts)
	}
	s.Apply(t, "hapx/verify", "hapx/verify@edge", "vrrp/verify@web")
	for _, c := range []struct{ host, script, want string }{
		{"hapx-node01", "hostname -f", "hapx-node01.kube.demo"},
		{"edge1", "hostname -f", "edge1.kube.demo"},
		{"lb1", "hostname -f", "lb1.kube.demo"},
		{"lb2", "/usr/local/sbin/vrrp-health", "does not hold 192.168.4.10"},
		{"hapx-node01", "crm_attribute -G -n startup-fencing", "value=false"},
		{"busybox", "cat /etc/kubernetes/kubeadm-endpoint.yaml", `controlPlaneEndpoint: "192.168.4.20:6443"`},
	} {
		if got := s.On(t, c.host, c.script); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s prints %q, want %q", c.host, c.script, got, c.want)
		}
	}
	if key := "sha256sum /etc/corosync/authkey"; s.On(t, "hapx-node01", key) == s.On(t, "edge1", key) {
		t.Error("the clusters share their key")
	}
}

// The failed node still has the VIP when the other one adds it.
func (s site) ipv6Takeover(t *testing.T) {
	const vip, usable = "fd41::20", "ip -o address show to fd41::20 -tentative -dadfailed"
	active, passive := "edge1", "edge2"
	if s.On(t, active, usable) == "" {
		active, passive = passive, active
	}
	s.On(t, active, "systemctl mask --runtime pacemaker && systemctl kill --signal=KILL corosync")
	s.Eventually(t, passive, usable+" | grep .")
	s.gone(t, vip, active)
	s.serves(t, vip)
	if status := s.On(t, passive, "crm_mon --one-shot"); strings.Contains(status, "Failed Resource Actions") {
		t.Errorf("%s has failed to start a resource: %s", passive, status)
	}
	s.On(t, active, "systemctl unmask --runtime pacemaker")
	s.Apply(t, "hapx@edge")
}

func (s site) refused(t *testing.T) {
	s.fails(t, 1, "add its network to vip_networks", "hapx", "-e", "hapx.vip=192.168.5.20/27")
	s.addresses(t, "hapx_edge", "192.168.4.10/27")
	s.fails(t, 1, "192.168.4.10 is also a VIP of vrrp_web", "hapx@edge")
	s.addresses(t, "hapx_edge", "192.168.4.1/27")
	s.fails(t, 2, "another machine answers for 192.168.4.1", "hapx@edge")
	s.addresses(t, "vrrp_web", "fd41::1/64")
	s.fails(t, 2, "another machine answers for fd41::1", "vrrp@web")
}

// The VIP that is removed first is the interface's primary IPv4 address.
func (s site) pacemakerAddresses(t *testing.T) {
	s.addresses(t, "hapx_edge", "192.168.4.21/27")
	s.undisturbed(t, []string{"fd41::20"}, "hapx@edge")
	s.addresses(t, "hapx_edge", "fd41::21/64", "192.168.4.22/27", "192.168.4.21/27")
	s.undisturbed(t, []string{"fd41::20", "192.168.4.21"}, "hapx@edge", "hapx/verify@edge")
	s.addresses(t, "hapx_edge", "fd41::21/64", "192.168.4.22/27")
	s.undisturbed(t, []string{"fd41::20", "fd41::21", "192.168.4.22"}, "hapx@edge")
	s.gone(t, "192.168.4.21", "edge1", "edge2")
	s.addresses(t, "hapx_edge")
	s.undisturbed(t, []string{"fd41::20"}, "hapx@edge", "hapx/verify@edge")
	s.gone(t, "fd41::21", "edge1", "edge2")
}

func (s site) vrrpAddresses(t *testing.T) {
	s.addresses(t, "vrrp_web", "192.168.4.11/27", "fd41::11/64")
	s.undisturbed(t, []string{"192.168.4.10"}, "vrrp@web", "vrrp/verify@web")
	s.addresses(t, "vrrp_web", "fd41::11/64")
	s.undisturbed(t, []string{"192.168.4.10", "fd41::11"}, "vrrp@web")
	s.gone(t, "192.168.4.11", "lb1", "lb2")
	s.addresses(t, "vrrp_web")
	s.undisturbed(t, []string{"192.168.4.10"}, "vrrp@web")
	s.gone(t, "fd41::11", "lb1", "lb2")
}

// All VIPs of an instance fail over, and the other clusters do not notice.
func (s site) instances(t *testing.T) {
	limits := func(variable string) []string {
		return labtest.Failover(variable)[1:]
	}
	s.addresses(t, "hapx_edge", "192.168.4.21/27")
	s.addresses(t, "vrrp_web", "fd41::11/64")
	s.Apply(t, "hapx@edge", "vrrp@web")
	s.undisturbed(t, []string{"192.168.4.20"}, append(limits("hapx_edge"), "hapx/failover@edge")...)
	s.undisturbed(t, []string{"192.168.4.21"}, append(limits("vrrp_web"), "vrrp/failover@web")...)
	s.serves(t, "fd41::11")
	hosts := s.Summary(t, "hapx/upgrade@edge")
	if _, touched := hosts["hapx-node01"]; touched || hosts["edge1"].OK == 0 {
		t.Errorf("the upgrade of edge ran on %+v", hosts)
	}
}

func (s site) vrrpHolders(t *testing.T) {
	s.Apply(t, "vrrp@web")
	s.Cut(t, "lb1", "lb2")
	s.Eventually(t, "lb2", "ip -o addr show to 192.168.4.10 | grep .")
	s.fails(t, 2, "2 nodes hold 192.168.4.10", "vrrp@web")
	s.Mend(t, "lb1", "lb2")

	// Without a preferred node, only the stage holders notices that nobody holds the VIP.
	const noPreempt = "--extra-vars=vrrp_web.router.no_preempt=true"
	s.Apply(t, "vrrp@web", noPreempt)
	const id, never = "router_id: 60", "router_id: 60, scripts: [{name: never, command: /bin/false}]"
	s.Edit(t, id, never)
	s.fails(t, 2, "no node holds 192.168.4.10", "vrrp@web", noPreempt)
	s.Edit(t, never, id)
	for _, node := range []string{"lb2", "lb1"} {
		s.On(t, node, "ip link set enp0s3.41 down")
	}
	s.fails(t, 2, "enp0s3.41 is down on lb2", "vrrp@web", noPreempt)
	for _, node := range []string{"lb2", "lb1"} {
		s.On(t, node, "systemctl stop keepalived haproxy && ip link set enp0s3.41 up")
	}
	s.Apply(t, "vrrp@web", noPreempt)
	s.serves(t, "192.168.4.10")
}

func (s site) vrrpMainVIP(t *testing.T) {
	old := "192.168.4.10"
	for _, prefix := range []string{"192.168.4.12/27", "fd41::12/64"} {
		vip, _, _ := strings.Cut(prefix, "/")
		s.Apply(t, "vrrp@web", "vrrp/verify@web", "-e", "vrrp_web.vip="+prefix)
		s.serves(t, vip)
		s.gone(t, old, "lb1", "lb2")
		old = vip
	}
}
