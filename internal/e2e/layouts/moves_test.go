//go:build lab && soak

package layouts_test

import (
	"strings"
	"testing"
)

// holder returns the node that has the VIP, and the other one.
func (s site) holder(t *testing.T, vip, a, b string) (active, passive string) {
	t.Helper()
	s.serves(t, vip)
	if strings.Contains(s.On(t, a, "ip -o addr show to "+vip), vip) {
		return a, b
	}
	return b, a
}

// The VIPs leave a node whose interface is down, and the node recovers by itself: the
// second round moves them back to it.
func (s site) links(t *testing.T) {
	s.Apply(t, "vrrp@web")
	for _, c := range []struct{ recipe, instance, vip, a, b string }{
		{"hapx", "@edge", "fd41::20", "edge1", "edge2"},
		{"vrrp", "@web", "192.168.4.10", "lb1", "lb2"},
	} {
		active, passive := s.holder(t, c.vip, c.a, c.b)
		for range 2 {
			s.On(t, active, "ip link set enp0s3.41 down")
			s.Eventually(t, passive, "ip -o addr show to "+c.vip+" | grep .")
			s.gone(t, c.vip, active)
			s.serves(t, c.vip)
			s.fails(t, 2, "enp0s3.41 is down on "+active, c.recipe+c.instance)
			s.fails(t, 2, "on "+active+", run: ip link set enp0s3.41 up", c.recipe+"/verify"+c.instance)
			s.On(t, active, "ip link set enp0s3.41 up")
			active, passive = passive, active
		}
		s.Eventually(t, c.a, "! command -v crm_mon || ! crm_mon -1A | grep ': down'")
		s.Apply(t, c.recipe+c.instance, c.recipe+"/verify"+c.instance)
	}
}

// After a restart, pacemaker stops a changed VIP with its new address.
func (s site) formerVIP(t *testing.T) {
	const restart, move = "--extra-vars=hapx.corosync.crypto_hash=sha512", "--extra-vars=hapx.vip=192.168.4.17/27"
	s.Apply(t, "hapx", restart)
	s.On(t, "hapx-node01", "crm_attribute --name maintenance-mode --update true")
	s.Eventually(t, "hapx-node01", "grep maintenance-mode /var/lib/pacemaker/cib/cib.xml")
	s.fails(t, 2, "cannot be changed while an administrator", "hapx", restart, move)
	s.On(t, "hapx-node01", "crm_attribute --name maintenance-mode --delete")
	s.Apply(t, "hapx", restart, move)
	s.gone(t, "192.168.4.20", "hapx-node01", "hapx-node02")
	s.On(t, "hapx-node02", "ip addr add 192.168.4.20/27 dev enp0s3.41")
	s.fails(t, 2, "192.168.4.20/27 on enp0s3.41", "hapx/verify", restart, move)
	s.Apply(t, "hapx", "hapx/verify", restart, move)
}

func (s site) vrrpChanges(t *testing.T) {
	const password = "--extra-vars=vrrp_web.auth=changed1"
	s.fails(t, 2, "the password cannot change while the limit leaves out lb1", "vrrp@web", password, "--limit", "lb2")
	s.On(t, "lb2", "systemctl stop keepalived")
	s.fails(t, 2, "on lb2, run: systemctl start keepalived", "vrrp@web", password)
	s.On(t, "lb2", "systemctl start keepalived")
	s.Apply(t, "vrrp@web", "vrrp/verify@web", password)

	// A VIP that keepalived has left behind.
	s.On(t, "lb1", `held=$(ip -o address show to fd41::11 | awk '{ print $4, "dev", $2 }')
systemctl stop keepalived && ip address add $held`)
	s.addresses(t, "vrrp_web")
	s.Apply(t, "vrrp@web", "vrrp/verify@web", password)
	s.gone(t, "fd41::11", "lb1", "lb2")
}
