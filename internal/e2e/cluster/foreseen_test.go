//go:build lab

package cluster_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// tree lists every file of a node that a recipe could change, with the time of its last
// change. Logs, and what daemons write by themselves, are left out.
const tree = `cd / && find etc usr var/lib/hrun var/lib/corosync var/lib/pacemaker var/lib/dpkg var/cache/apt home root run/hrun -path var/lib/dpkg/lock\* -prune -o \
	-type d -printf '%p %m %u %g\n' -o -printf '%p %y %m %u %g %l %s %C@\n' 2>/dev/null | LC_ALL=C sort`

// foreseen runs a check on new machines, which must not change them, and returns the planned tasks.
func (c *cluster) foreseen(t *testing.T) (tasks []string) {
	t.Helper()
	machines := []string{arbiter, first, second}
	before := map[string]string{}
	for _, m := range machines {
		before[m] = c.On(t, m, tree)
		if len(before[m]) < 10000 {
			t.Fatalf("%s: the list of files is too short: %s", m, before[m])
		}
	}
	es, code := c.Events(t, all("--check", "--diff")...)
	if code != 0 {
		t.Errorf("check: exit %d", code)
	}
	for _, m := range machines {
		if after := c.On(t, m, tree); after != before[m] {
			t.Errorf("%s: check changed it:\n%s", m, labtest.Difference(before[m], after))
		}
	}
	for _, e := range es {
		if e.Result == "waiting" && e.Error == "" {
			t.Errorf("%s: %s waits without a reason", e.Host, e.Task)
		}
	}
	waiting, tasks := labtest.With(es, "waiting"), append(labtest.With(es, "planned", "waiting"), labtest.Worked(es)...)
	if failed := labtest.With(es, "failed"); len(waiting) == 0 || len(failed) != 0 {
		t.Errorf("waiting %q, failed %q", waiting, failed)
	}
	if certificates := first + ": certificates in /etc/corosync/qdevice/net/nssdb"; !slices.Contains(tasks, certificates) {
		t.Errorf("check does not foresee %q: %q", certificates, tasks)
	}
	return tasks
}

// expectForeseen compares what runs have done with what check foresaw.
func expectForeseen(t *testing.T, foreseen, changed, ok []string) {
	t.Helper()
	for _, task := range changed {
		if !slices.Contains(foreseen, task) {
			t.Errorf("apply changed %q, which check did not foresee", task)
		}
	}
	for _, task := range foreseen {
		if !slices.Contains(changed, task) && !slices.Contains(ok, task) {
			t.Errorf("check foresaw %q, which apply did not come to", task)
		}
	}
}
