//go:build lab && soak

package busybox_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

func TestSoakGate(t *testing.T) {
	l := labtest.Prepare(t, "testdata/gate.yaml")
	l.Apply(t, "vm", "busybox", "--assert-idempotent")
	expect := func(machine, script string, want ...string) {
		t.Helper()
		got, _ := l.Try(t, machine, script)
		for _, w := range want {
			if !strings.Contains(got, w) {
				t.Errorf("%s: %s: want %q, got:\n%s", machine, script, w, got)
			}
		}
	}
	const ping, reached, dropped = "ping -c 1 -W 3 ", " 1 received", " 0 received"
	works := func() {
		t.Helper()
		expect("inside", ping+"198.51.100.2", reached) // only NAT gets the reply back
		expect("inside", "curl -sSk https://api1:6443/ https://api2:6443/healthz https://api2:6443/readyz", "api1\nokok")
		expect("outside", ping+"198.51.100.1", dropped)
	}
	works()
	expect("inside", "ip -br link show enp0s3.41; echo addresses=$(ip -4 -o address show enp0s3.41 | wc -l)", " UP ", "addresses=0")
	expect("inside", "dhclient -1 -sf /bin/true -lf /var/lib/dhcp/dhclient.test -pf /run/dhclient.test.pid enp0s3.41; cat /var/lib/dhcp/dhclient.test",
		"fixed-address 192.168.4.5;", "routers 192.168.4.30;", "domain-name-servers 192.168.4.1;", `domain-name "kube.demo";`)
	expect("busybox", "cat /etc/apt/sources.list.d/tools.sources", "URIs: file:/srv/tools")

	l.On(t, "busybox", "for verb in start reload restart; do systemctl $verb nftables && nft list table inet hrun_gate || exit; done")

	// Everything survives a reboot.
	l.On(t, "busybox", "touch /run/old-boot; systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot")
	labtest.Await(t, 5*time.Minute, "the gate is back", func() (string, bool) {
		out, err := l.Try(t, "busybox", "[ ! -e /run/old-boot ] && systemctl is-system-running")
		return out, err == nil
	})
	works()

	l.On(t, "busybox", "touch /run/api-server/api1/unready")
	expect("inside", "curl -sSk -w ' %{http_code},' https://api1:6443/readyz https://api1:6443/healthz", " 500,ok 200,")

	l.On(t, "outside", "ip route add 192.168.4.128/25 via 198.51.100.1")
	expect("outside", ping+"192.168.4.131", dropped)
	l.Edit(t, "to: enp0s8}", "to: enp0s8}, {from: enp0s8}", "api1: 192.168.4.11, api2: 192.168.4.212", "api2: 192.168.4.213")
	l.Apply(t, "busybox", "--assert-idempotent")
	expect("outside", ping+"192.168.4.131", reached)
	expect("inside", "curl -sSk https://api2:6443/", "api2\n")
	expect("busybox", "echo $(systemctl is-active api-server@api1; ip -o address | grep -o '[0-9.]*/32').", "inactive 192.168.4.213/32.")
}
