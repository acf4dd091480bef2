//go:build lab && soak

// Package managers_test moves two nodes from hapx to vrrp and back, on each Debian release
// that is tested as a complete cluster.
package managers_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

type cluster struct{ *labtest.Lab }

func nodes() []string { return []string{"node1", "node2"} }

func vips() []string { return []string{"192.168.4.20", "192.168.4.18"} }

func TestSoakManagers(t *testing.T) {
	for _, suite := range []string{"bookworm", "trixie"} {
		t.Run(suite, func(t *testing.T) {
			c := cluster{labtest.Start(t, "testdata/lab.yaml", "suite: bookworm", "suite: "+suite)}
			c.On(t, "node1", "grep -x VERSION_CODENAME="+suite+" /etc/os-release")
			c.Apply(t, "busybox", "hapx")
			c.works(t, "hapx")
			c.refuses(t, "pacemaker already manages node1, node2", "vrrp")

			// In maintenance mode, pacemaker leaves the VIPs and haproxy behind.
			c.On(t, "node1", "crm_attribute --name maintenance-mode --update true")
			c.Apply(t, "hapx/retire", "--yes", "--limit", "node2")
			c.refuses(t, "pacemaker already manages node1", "vrrp", "--limit", "node2")
			c.retire(t, "hapx")

			c.Apply(t, "vrrp")
			c.unchanged(t, "hapx/retire", "--yes")
			c.works(t, "vrrp")
			c.refuses(t, "keepalived already manages node1, node2", "hapx")

			c.Apply(t, "vrrp/retire", "hapx", "--yes")
			c.unchanged(t, "vrrp/retire", "--yes")
			c.healthy(t, "hapx")
			c.retire(t, "hapx")
		})
	}
}

// works checks a new cluster.
func (c cluster) works(t *testing.T, recipe string) {
	t.Helper()
	c.healthy(t, recipe)
	c.unchanged(t, recipe)
}

func (c cluster) healthy(t *testing.T, recipe string) {
	t.Helper()
	labtest.Await(t, 3*time.Minute, recipe+" is healthy", func() (string, bool) {
		events, code := c.Events(t, recipe+"/verify")
		return labtest.Failures(events), code == 0
	})
	for _, vip := range vips() {
		c.Eventually(t, "busybox", "curl -ksf -m 5 https://"+vip+":6443/healthz")
		if held := c.holders(t, vip); len(held) != 1 {
			t.Fatalf("%s is on %q", vip, held)
		}
	}
}

func (c cluster) holders(t *testing.T, vip string) (held []string) {
	t.Helper()
	for _, node := range nodes() {
		if strings.Contains(c.On(t, node, "ip -o addr show"), " "+vip+"/") {
			held = append(held, node)
		}
	}
	return held
}

func (c cluster) unchanged(t *testing.T, args ...string) {
	t.Helper()
	events, code := c.Events(t, args...)
	if changed := labtest.With(events, "changed"); code != 0 || len(changed) > 0 {
		t.Fatalf("%v: exit %d, changed %q\n%s", args, code, changed, labtest.Failures(events))
	}
}

func (c cluster) refuses(t *testing.T, want string, args ...string) {
	t.Helper()
	events, code := c.Events(t, args...)
	if failures := labtest.Failures(events); code != 2 || !strings.Contains(failures, want) || len(labtest.Worked(events)) > 0 {
		t.Fatalf("%v: exit %d after %q, want 2 and %q:\n%s", args, code, labtest.Worked(events), want, failures)
	}
}

// remains lists what a cluster could leave on a node, without knowing what hrun installs.
const remains = `ps -e -o comm= | grep -E 'haproxy|corosync|pacemaker|keepalived|hrun-|proxy-|vrrp-'
systemctl list-unit-files --state=enabled --no-legend 'haproxy*' 'corosync*' 'pacemaker*' 'keepalived*'
systemctl list-units --state=active,failed --no-legend 'hrun-*' 'proxy-*' 'vrrp-*'
for path in $(find /etc/corosync /etc/keepalived /etc/systemd/system /etc/systemd/network /etc/systemd/networkd.conf.d /etc/tmpfiles.d \
	/usr/libexec/keepalived /usr/local /var/lib/haproxy /var/lib/hrun /var/lib/pacemaker/cib -type f 2>/dev/null); do
	dpkg -S "$path" >/dev/null 2>&1 || echo "$path"
done`

// kept matches backups, hrun's lock, and the mount point of haproxy's log.
const kept = `\.(~\d+~|dpkg-dist)$|^/var/lib/hrun/lock|^/var/lib/haproxy/dev/log$`

func (c cluster) retire(t *testing.T, recipe string) {
	t.Helper()
	c.Apply(t, recipe+"/retire", "--yes")
	c.unchanged(t, recipe+"/retire", "--yes")
	for _, vip := range vips() {
		if held := c.holders(t, vip); len(held) > 0 {
			t.Errorf("%s is still on %q", vip, held)
		}
	}
	for _, node := range nodes() {
		for line := range strings.Lines(c.On(t, node, remains)) {
			line = strings.TrimSpace(line)
			if !regexp.MustCompile(kept).MatchString(line) {
				t.Errorf("left on %s: %s", node, line)
			}
		}
	}
}
