//go:build lab && soak

package haproxy_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// proxies is a pair of nodes, of which one serves the VIP.
type proxies struct {
	*labtest.Lab
	recipe, vip string
	nodes       []string
}

// TestSoakProxyFaults freezes, overloads and misconfigures haproxy under each manager.
func TestSoakProxyFaults(t *testing.T) {
	hapx := proxies{recipe: "hapx", vip: "192.168.4.20", nodes: []string{"hapx-node01", "hapx-node02"}}
	for name, c := range map[string]struct {
		proxies
		edits []string
	}{
		"agent": {hapx, nil},
		"unit":  {hapx, []string{"      cluster: haproxy-cluster", "      pacemaker: {proxy: {agent: 'systemd:haproxy'}}"}},
		"vrrp":  {proxies{recipe: "vrrp", vip: "192.168.1.100", nodes: []string{"lb1", "lb2"}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			p := c.proxies
			p.Lab = labtest.Start(t, "../../examples/"+p.recipe+".yaml", c.edits...)
			p.Apply(t, "busybox", p.recipe)
			t.Run("Refused", p.refused)
			t.Run("Tracked", p.tracked)
			t.Run("Frozen", p.frozen)
			t.Run("Busy", p.busy)
		})
	}
}

func (p proxies) active(t *testing.T) (name string) {
	t.Helper()
	labtest.Await(t, time.Minute, "a node holds the VIP", func() (string, bool) {
		for _, name = range p.nodes {
			if p.On(t, name, "ip -o address show to "+p.vip) != "" {
				return "", true
			}
		}
		return "", false
	})
	return name
}

func (p proxies) url() string { return "https://" + p.vip + ":6443/healthz" }

// check is a parameter of the proxy in both examples.
const check = "check: {path: /readyz, tls: true, disconnect: true}"

// set replaces check with another parameter, until the returned function is called.
func (p proxies) set(t *testing.T, format, text string) (undo func()) {
	line := fmt.Sprintf(format, text)
	p.Edit(t, check, line)
	return func() { p.Edit(t, line, check) }
}

const (
	sections = "extra: {sections: %q}"
	whole    = "config: %q"
)

func (p proxies) files(t *testing.T) (all string) {
	for _, node := range p.nodes {
		all += p.On(t, node, "sha256sum /etc/haproxy/haproxy.cfg; ls -A /etc/haproxy | grep '^[.]'; ls /var/lib/hrun/owed")
	}
	return all
}

func (p proxies) refused(t *testing.T) {
	before := p.files(t)
	for _, c := range []struct {
		format, text, want string
		interrupt          bool
	}{
		{sections, "listen a\n bind " + p.Host(t, p.active(t)).Address.Addr().String() + ":81", "is not an address of this node", false},
		// Only haproxy knows this address.
		{sections, "listen a\n bind \"${UNSET-192.0.2.9}:81\"", "cannot bind socket", true},
		// This ends haproxy: the new worker fails after the old one was told to stop.
		{whole, "global\n chroot /proc/missing\nlisten a\n bind :6443\n server a 127.0.0.1:22", "/proc/missing", false},
	} {
		undo := p.set(t, c.format, c.text)
		if c.interrupt {
			p.Interrupt(t, func(e labtest.Event) bool { return e.Task == "handler reload haproxy" }, labtest.Kill(0), p.recipe)
		}
		if events, code := p.Events(t, p.recipe); code != 2 || !strings.Contains(labtest.Failures(events), c.want) {
			t.Errorf("%s: exit %d, want %q in:\n%s", c.text, code, c.want, labtest.Failures(events))
		}
		undo()
		if after := p.files(t); after != before {
			t.Errorf("%s: the files were\n%s\nand are\n%s", c.text, before, after)
		}
		p.Eventually(t, "busybox", "curl -skf -m 2 "+p.url())
	}
	p.Apply(t, p.recipe)
}

// A server comes back with the one that it tracks, once a reload has corrected that one's port.
func (p proxies) tracked(t *testing.T) {
	for _, c := range []struct{ port, verdict string }{{"1", "!"}, {"22", ""}} {
		undo := p.set(t, sections, "backend health\n mode tcp\n server sshd 127.0.0.1:"+c.port+" check inter 200\n"+
			"listen login\n mode tcp\n bind :8022\n server sshd 127.0.0.1:22 track health/sshd")
		p.Apply(t, p.recipe)
		p.Eventually(t, p.active(t), c.verdict+" timeout 5 bash -c 'read -r greeting </dev/tcp/"+p.vip+"/8022'")
		undo()
	}
	p.Apply(t, p.recipe)
}

func (p proxies) frozen(t *testing.T) {
	const noneStopped = "! pgrep -r T " + liveness.Processes + " && pgrep " + liveness.Processes
	for _, c := range []struct {
		name, fault string
		served      bool // all along
	}{
		{"all", "pkill -STOP " + liveness.Processes, false},
		{"worker", "pkill -STOP -n " + liveness.Processes, false},
		{"master", "pkill -STOP -o " + liveness.Processes, true},
		{"old worker", `old=$(pgrep -n ` + liveness.Processes + `)
systemd-run -q bash -c 'exec 3<>/dev/tcp/127.0.0.1/6443; sleep 60'
until ss -Htnp src 127.0.0.1:6443 | grep -q pid=$old,; do sleep 0.1; done
pkill -USR2 -o ` + liveness.Processes + `
until [ $(pgrep -n ` + liveness.Processes + `) != $old ] && ! ss -Hltnp | grep -q pid=$old,; do sleep 0.1; done
kill -STOP $old`, true},
		{"nowhere to write", "mount -t tmpfs -o size=4k,ro full /tmp && mount -t tmpfs -o size=4k,ro full /var/tmp && pkill -STOP " + liveness.Processes, false},
	} {
		node := p.active(t)
		clients := p.Watch(t, "busybox", p.url(), 2*time.Second)
		p.On(t, node, c.fault)
		p.Eventually(t, node, noneStopped)
		p.Eventually(t, "busybox", "curl -skf -m 2 "+p.url())
		seen := clients.End(t)
		t.Logf("%s: %+v", c.name, seen)
		if seen.Longest > 30*time.Second || c.served && seen.Lost > 0 {
			t.Errorf("%s: the clients saw %+v", c.name, seen)
		}
		p.On(t, node, "! findmnt full || umount /tmp /var/tmp")
		p.Apply(t, p.recipe) // which waits for the VIP to return
	}
	node := p.active(t)
	p.On(t, node, "pkill -STOP "+liveness.Processes)
	p.Apply(t, p.recipe)
	p.On(t, node, noneStopped)
	if p.recipe == "hapx" { // a failed stop would block the resource
		p.On(t, node, "pkill -STOP "+liveness.Processes+"; crm_standby -v on && timeout 60 crm_resource --wait && ! pgrep "+liveness.Processes+" && crm_standby -D")
		p.Eventually(t, "busybox", "curl -skf -m 2 "+p.url())
	}
}

// background runs a Perl program, and leaves it holding its connections.
func background(perl string) string {
	return "perl -MIO::Socket -e '" + perl + "; exit if fork; close STDOUT; close STDERR; sleep 600' </dev/null"
}

// busy fills all connection slots and those of the stats socket, and then leaves the
// worker hardly any CPU time.
func (p proxies) busy(t *testing.T) {
	p.set(t, "max_connections: 20\n        socket_timeout: 10m\n        "+sections,
		"frontend few\n mode http\n bind :81\n maxconn 2\n timeout client 10m\nfrontend many\n mode http\n bind :82\n timeout client 10m")
	p.Apply(t, p.recipe)
	node := p.active(t)
	const processes = "pgrep -P 1 " + liveness.Processes + "; pgrep -n " + liveness.Processes
	before := p.On(t, node, processes)
	p.On(t, node, background(`push @all, IO::Socket::INET->new("127.0.0.1:$_") || die $@ for (81) x 2, (82) x 19`))
	p.Eventually(t, node, `perl -MIO::Socket -e '$s = IO::Socket::UNIX->new("/run/haproxy/admin.sock"); print $s "show info\n"; print <$s>' | grep CurrConns | tee /dev/stderr | grep -q ' 20$'`)
	p.On(t, node, `systemd-run -q --unit=burner nice -n 15 taskset 1 timeout 60 sh -c 'while :; do :; done'
owner='setpriv --reuid=haproxy --regid=haproxy --clear-groups' # root in a container may not reschedule another user's process
for thread in /proc/$(pgrep -n `+liveness.Processes+`)/task/*; do $owner chrt -i -p 0 ${thread##*/} && $owner taskset -p 1 ${thread##*/}; done`)
	time.Sleep(25 * time.Second) // longer than the interval of any monitor
	p.On(t, node, background(`for (1 .. 10) { push @all, IO::Socket::UNIX->new("/run/haproxy/admin.sock") || die $!; print {$all[-1]} "prompt\n" }`))
	time.Sleep(45 * time.Second)
	if after := p.On(t, node, processes); after != before || p.active(t) != node {
		t.Errorf("haproxy on %s was %q, and is %q", node, before, after)
	}
	if out, err := p.Try(t, "busybox", "curl -skf -m 2 "+p.url()); err == nil {
		t.Errorf("haproxy was not at its limit: %s", out)
	}
}
