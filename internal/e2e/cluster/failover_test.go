//go:build lab

package cluster_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// check expects check mode to say what a failover would do, and to do nothing.
func (c *cluster) check(t *testing.T) {
	out := c.Apply(t, "hapx/failover", "--check")
	for _, want := range []string{"standby of the active node", "active -> standby", "crash of the active machine"} {
		if !strings.Contains(out, want) {
			t.Errorf("it does not say %q:\n%s", want, out)
		}
	}
	c.expectRecovered(t)
}

// failsOver fails over by standby and by a crash.
func (c *cluster) failsOver(t *testing.T) {
	events, code := c.Events(t, labtest.Failover("hapx")...)
	if code != 0 {
		t.Fatalf("exit %d\n%s", code, labtest.Failures(events))
	}
	expectOutage(t, events, "standby", 30*time.Second)
	expectOutage(t, events, "crash", time.Minute)
	for _, node := range []string{first, second} {
		if logs, err := c.Try(t, node, "ls /var/lib/hrun/*.log"); err == nil {
			t.Errorf("%s keeps %s", node, logs)
		}
	}
	c.expectRecovered(t)
}

var found = regexp.MustCompile(`^(standby|crash) of (hapx-node0[12]): (\d+) ms without an answer, (\d+) of (\d+) requests lost, (hapx-node0[12]) holds 192\.168\.4\.20(; .* answers 200 OK)?$`)

// expectOutage wants the service to have moved, and to have been away for no
// longer than that.
func expectOutage(t *testing.T, events []labtest.Event, what string, bound time.Duration) {
	t.Helper()
	for _, e := range events {
		if e.Task != "outage by "+what {
			continue
		}
		t.Log(e.Found)
		m := found.FindStringSubmatch(e.Found)
		if m == nil || m[1] != what || m[2] == m[6] {
			t.Errorf("%s: %q", e.Task, e.Found)
			return
		}
		ms, _ := strconv.Atoi(m[3])
		if took := time.Duration(ms) * time.Millisecond; took > bound || took < 200*time.Millisecond {
			t.Errorf("away for %v, want at most %v, and a time that can be", took, bound)
		}
		return
	}
	t.Errorf("nothing is told of an outage by %s", what)
}

// tooSlow expects a failover to fail if it exceeds its limit, and to roll back.
func (c *cluster) tooSlow(t *testing.T) {
	events, code := c.Events(t, "hapx/failover", "-e", "hapx.failover.standby=100ms")
	if code != 2 || !strings.Contains(labtest.Failures(events), "ms exceeds the limit of 100 ms") {
		t.Errorf("exit %d\n%s", code, labtest.Failures(events))
	}
	for _, e := range events {
		if e.Task == "crash of the active machine" && e.Result != "skipped" {
			t.Errorf("and the machine: %+v", e)
		}
	}
	c.expectRecovered(t)
}

// standby expects a node that was put in standby by hand to be refused, and left there.
func (c *cluster) standby(t *testing.T) {
	c.On(t, "hapx-node01", "crm_attribute --lifetime forever --node hapx-node02 --name standby --update on && crm_resource --wait")
	events, code := c.Events(t, "hapx/failover")
	if code != 2 || !strings.Contains(labtest.Failures(events), "hapx-node02 is in standby") {
		t.Errorf("exit %d\n%s", code, labtest.Failures(events))
	}
	if got := c.On(t, "hapx-node01", "crm_attribute --quiet --lifetime forever --node hapx-node02 --name standby --query"); got != "on\n" {
		t.Errorf("then its standby is %q", got)
	}
	c.On(t, "hapx-node01", "crm_attribute --lifetime forever --node hapx-node02 --name standby --delete && crm_resource --wait")
	c.expectRecovered(t)
}
