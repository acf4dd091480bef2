//go:build lab

package cluster_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// await repeats verify until it has the wanted exit code and prints all texts, and returns its output.
func (c *cluster) await(t *testing.T, code int, texts ...string) (said string) {
	t.Helper()
	labtest.Await(t, 90*time.Second, fmt.Sprintf("verify exits with %d", code), func() (string, bool) {
		events, got := c.Events(t, "hapx/verify", "--timeout", "3")
		said = labtest.Findings(events)
		missing := slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return strings.Contains(said, c.named(text)) })
		return fmt.Sprintf("exit %d, and it does not say %q:\n%s", got, missing, said), got == code && len(missing) == 0
	})
	return said
}

// elect asks which node holds the resources.
func (c *cluster) elect(t *testing.T) {
	t.Helper()
	c.active, c.passive = first, second
	if strings.Contains(c.On(t, first, "crm_resource --resource haproxy-resource --locate"), c.passive) {
		c.active, c.passive = c.passive, c.active
	}
}

// named returns the text with the names of the nodes in place of ACTIVE and
// PASSIVE.
func (c *cluster) named(text string) string {
	return strings.NewReplacer("ACTIVE", c.active, "PASSIVE", c.passive).Replace(text)
}

// names shows that the name server of the example is the one that haproxy
// needs: without it the servers are lost, apply and verify name it, and they are
// back once it answers.
func (c *cluster) names(t *testing.T) {
	c.On(t, "busybox", "systemctl stop dnsmasq")
	c.await(t, 2, "no server is up", "haproxy resolves their names with 192.168.4.30:53")
	out, errs, code := c.Run(t, "apply", "hapx", "--check")
	if want := "no name server answers at 192.168.4.30:53"; code != 0 || !strings.Contains(out+errs, want) {
		t.Errorf("exit %d, and check does not warn that %s:\n%s%s", code, want, out, errs)
	}
	c.On(t, "busybox", "systemctl start dnsmasq")
	c.await(t, 0, "3 of 3 up")
	c.awaitSettled(t)
}

// awaitSettled waits until the nodes have told pacemaker about their backends, which they do
// every few seconds.
func (c *cluster) awaitSettled(t *testing.T) {
	t.Helper()
	c.Eventually(t, first, `[ "$(cibadmin --query | grep -c 'name="hrun-backends" value="up"')" = 2 ] && crm_resource --wait`)
}

// healthy checks that verify finds no fault in a healthy cluster, still warns of the risky settings,
// and changes nothing.
func (c *cluster) healthy(t *testing.T) {
	c.awaitSettled(t)
	c.elect(t)
	machines := []string{c.active, c.passive, "busybox"}
	const state = "if command -v cibadmin; then cibadmin --query; systemctl show corosync pacemaker haproxy --property ActiveState,ActiveEnterTimestamp,UnitFileState; fi"
	before := map[string]string{}
	for _, m := range machines {
		before[m] = c.On(t, m, "touch /root/before; "+state)
	}
	events, code := c.Events(t, "hapx/verify")
	for _, e := range events {
		if e.Kind == "task" && e.Result != "ok" {
			t.Errorf("%s: %s is %s: %s", e.Host, e.Task, e.Result, e.Error)
		}
	}
	if code != 0 || len(events) < 50 {
		t.Errorf("exit %d, %d events", code, len(events))
	}
	for _, m := range machines {
		if now := c.On(t, m, state); now != before[m] {
			t.Errorf("the state of %s was\n%s\nand is\n%s", m, before[m], now)
		}
		if files := c.On(t, m, "find / -xdev \\( -path /run -o -path /var/log \\) -prune -o -cnewer /root/before -print; rm /root/before"); strings.Trim(files, "\n") != "" {
			t.Errorf("files of %s are changed:\n%s", m, files)
		}
	}
	c.await(t, 0, "3 of 3 up", "2 of 2 votes; two_node: either node keeps running alone", "split-brain risk: if hapx-node01 and hapx-node02",
		"no-quorum-policy=ignore", "2 on ACTIVE", "192.168.4.20  ACTIVE since ")
}
