//go:build lab

package clustertest

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

const token = "k7Qw2xZp9Lm4"

// receiver logs each request on a line of /run/alerts, and never answers.
const receiver = `cat >/run/receiver.pl <<'END' && : >/run/alerts && systemd-run -q --collect --unit=receiver perl /run/receiver.pl
use IO::Socket::INET;
my $server = IO::Socket::INET->new(LocalPort => 8099, Listen => 100, ReuseAddr => 1) or die $!;
$/ = "}";
while (my $client = $server->accept) {
	push @waiting, $client;
	open my $log, ">>", "/run/alerts";
	print $log (<$client> =~ tr/\r\n/  /r), "\n";
}
END`

// visible prints what must not have the token.
const visible = `ps axeww; journalctl --no-pager; cibadmin --query
grep -rsa ` + token + ` /var/log /var/lib/pacemaker /etc/keepalived
find /etc /run /usr/local /usr/libexec/keepalived /var/lib/hrun /tmp -xdev -type f -perm -o=r -exec grep -sa ` + token + ` {} +
true`

// Alerts turns the alerts on, causes the events, and turns them off.
func (c Cluster) Alerts(t *testing.T) {
	c.On(t, "busybox", receiver)
	defer c.On(t, "busybox", "systemctl stop receiver")
	url := c.Recipe + ".alert=http://" + c.Host(t, "busybox").Address.Addr().String() + ":8099/" + token
	c.lossless(t, "turning alerts on", func() {
		out, errs, _ := c.Run(t, "plan", c.Recipe, "-e", url, "-o", "alert.plan")
		shown := out + errs + c.Apply(t, c.Recipe, "-e", url, "--diff", "-vv")
		plan, err := os.ReadFile(c.Beside("alert.plan"))
		if err != nil || strings.Contains(shown+string(plan), token) {
			t.Errorf("the output or the plan has the token, or there is no plan: %v\n%s", err, shown)
		}
	})
	events, code := c.Events(t, c.Recipe, "-e", url)
	if sum := labtest.Total(events); code != 0 || sum.Changed != 0 || sum.Trips != 1 {
		t.Errorf("the second run: exit %d, %+v", code, sum)
	}
	c.reportsFailover(t)
	c.reportsProxy(t)
	c.lossless(t, "turning alerts off", func() { c.Apply(t, c.Recipe) })
	for _, node := range c.Nodes {
		c.On(t, node, "! { ls /etc /usr/local/sbin /usr/libexec/keepalived; cibadmin --query; cat /etc/keepalived/keepalived.conf; } 2>&1 | grep hrun-alert")
	}
}

func (c Cluster) reportsFailover(t *testing.T) {
	active, passive := c.roles(t)
	c.On(t, "busybox", ": >/run/alerts")
	clients := c.Watch(t, "busybox", c.Page, time.Second)
	// The stop has ended while its own alert still waits for the receiver.
	c.On(t, active, "systemctl stop "+c.daemons())
	c.Eventually(t, active, "pgrep -f 'hrun-alert deliver (vip-released|node-lost)'")
	for event, node := range map[string]string{"vip-acquired": passive, "node-lost": active} {
		c.Eventually(t, "busybox", `grep 'POST /`+token+` .*"event":"`+event+`","node":"`+node+`"' /run/alerts`)
	}
	c.roles(t)
	c.On(t, passive, "pgrep -f 'hrun-alert deliver vip-acquired'")
	t.Logf("the failover: %+v", clients.End(t))
	for _, node := range c.Nodes {
		for line := range strings.Lines(c.On(t, node, visible)) {
			if strings.Contains(line, token) {
				t.Errorf("%s shows the token: %s", node, line)
			}
		}
	}
}

func (c Cluster) reportsProxy(t *testing.T) {
	c.Apply(t, c.Recipe, "-e", c.Recipe+".alert=/usr/bin/logger")
	active, _ := c.roles(t)
	fail, repair := `kill "$(cat /run/haproxy.pid)"`, "crm_resource --wait && crm_resource --cleanup && crm_resource --wait"
	if c.Recipe == "vrrp" {
		fail, repair = "systemctl stop haproxy", "systemctl start haproxy"
	}
	c.On(t, active, fail)
	c.Eventually(t, active, `journalctl --output=cat | grep '"event":"proxy-failed","node":"`+active+`"'`)
	c.On(t, active, repair)
	if c.Recipe == "vrrp" {
		c.Eventually(t, active, c.holds())
	}
}
