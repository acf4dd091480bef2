//go:build soak

package nodes_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// A VIP is moved while its holder is away. That machine is either powered off, or
// suspended, in which case it returns with the old address.
func TestSoakMovedWhileAbsent(t *testing.T) {
	l := start(t)
	l.Edit(t, "    # Parameters of the vm recipe", `    vrrp:
      group: spares
      vip: 192.168.4.5/27
      nic: `+nic+`
      addresses: [{vip: 192.168.4.6/27}]
      proxy: {servers: [{name: api, address: "192.168.4.11:6443"}]}
    # Parameters of the vm recipe`)
	l.Apply(t, "busybox", "hapx", "vrrp")
	for _, c := range []struct {
		name, recipe string
		nodes        []string
		from, to     string
		leave        func(t *testing.T, node string) (back func())
	}{
		{"hapx off", "hapx", first(2), vip, "192.168.4.17", l.switchOff},
		{"hapx suspended", "hapx", first(2), "192.168.4.17", vip, l.suspend},
		{"vrrp off", "vrrp", first(all)[2:], "192.168.4.6", "192.168.4.7", l.switchOff},
		{"vrrp suspended", "vrrp", first(all)[2:], "192.168.4.7", "192.168.4.6", l.suspend},
	} {
		if !t.Run(c.name, func(t *testing.T) {
			absent := l.holder(t, c.from, c.nodes)
			others := slices.DeleteFunc(slices.Clone(c.nodes), func(n string) bool { return n == absent })
			back := c.leave(t, absent)
			l.holder(t, c.from, others)
			l.Edit(t, "vip: "+c.from+"/", "vip: "+c.to+"/")
			out, errs, code := l.Run(t, "apply", c.recipe, "--timeout", "5")
			// keepalived is reloaded on no node while one is missing.
			moved := c.recipe == "hapx"
			if old, now := l.holders(t, c.from, others...), l.holders(t, c.to, others...); code != 4 || len(old)+len(now) != 1 || (len(now) == 1) != moved {
				t.Fatalf("exit %d; the old VIP is on %q, and the new one on %q:\n%s%s", code, old, now, out, errs)
			}
			back()
			l.goneOrFound(t, c.recipe, c.from, absent)
			l.Apply(t, c.recipe, c.recipe+"/verify")
			if old, now := l.holders(t, c.from, c.nodes...), l.holders(t, c.to, c.nodes...); len(old) != 0 || len(now) != 1 {
				t.Errorf("the old VIP is on %q, and the new one on %q", old, now)
			}
		}) {
			return
		}
	}
}

// holder waits until exactly one of the nodes has the address.
func (l trial) holder(t *testing.T, address string, nodes []string) string {
	t.Helper()
	var have []string
	labtest.Await(t, 3*time.Minute, "one node holds "+address, func() (string, bool) {
		have = l.holders(t, address, nodes...)
		return strings.Join(have, " "), len(have) == 1
	})
	return have[0]
}

func (l trial) switchOff(t *testing.T, node string) (back func()) {
	l.crash(t, node)
	l.ip(t, node, "link delete "+nic)
	return func() { l.Apply(t, "vm") }
}

func (l trial) suspend(t *testing.T, node string) (back func()) {
	freeze := func(state string) {
		if !l.control(node, "cgroup.freeze", state) {
			t.Fatalf("%s does not run", node)
		}
	}
	freeze("1")
	t.Cleanup(func() { freeze("0") })
	l.ip(t, node, "link set "+nic+" down")
	return func() {
		l.ip(t, node, "link set "+nic+" up")
		freeze("0")
	}
}

// goneOrFound waits for a node to rejoin. If it has a former VIP then, verify must say so.
func (l trial) goneOrFound(t *testing.T, recipe, former, node string) {
	t.Helper()
	if recipe == "hapx" {
		l.Eventually(t, node, "cibadmin --query --scope resources >/tmp/resources && ! grep -F '\""+former+"\"' /tmp/resources && crm_resource --wait --timeout=30s")
	} else {
		l.Eventually(t, node, "ip -o address | grep -F ' 192.168.4.5/'")
	}
	before := l.holders(t, former, node)
	out, _, code := l.Run(t, "apply", recipe+"/verify", "--diff")
	left := len(before) > 0 && len(l.holders(t, former, node)) > 0
	t.Logf("%s still has %s: %v", node, former, left)
	if left && (code == 0 || !strings.Contains(out, former)) {
		t.Errorf("verify exits %d, and does not name %s:\n%s", code, former, out)
	}
}
