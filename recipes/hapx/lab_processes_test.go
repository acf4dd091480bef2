//go:build lab

package hapx_test

import (
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// countingShell stands in for the sh of a run, and records how many process IDs the
// node hands out while that lives.
const countingShell = `#!/bin/dash
[ $# = 0 ] && [ -z "$COUNTING" ] || exec /bin/dash "$@"
trap : HUP TERM
COUNTING=1 /bin/dash
read -r _ _ _ _ last </proc/loadavg
echo $((last - $$ - 1)) >>/run/processes
`

func TestLabNothingToDoStartsFewProcesses(t *testing.T) {
	const node = "hapx-node01" // which also configures the cluster
	limit := 62                // 59, and room for processes that are not hrun's
	const searchesForKey = loaded.CorosyncKey + `corosync_find_key() { echo other; }
corosync_compare_key /etc/corosync/authkey /run/corosync.pid; [ -n "$corosync_key_state" ]`
	// Earlier tests may have left corosync in a state that takes more to check.
	for state, more := range map[string]int{
		"corosync-cmapctl -g config.reload_in_progress": 5,
		string(searchesForKey):                          7,
	} {
		_, err := cluster.Try(t, node, state)
		if err == nil {
			limit += more
		}
	}
	cluster.On(t, node, "printf %s "+sh.Quote(countingShell)+" >/run/sh && install /run/sh /usr/local/sbin/sh")
	defer cluster.On(t, node, "rm /usr/local/sbin/sh /run/sh")
	const watchers = " hrun-guard hrun-backends hrun-links"
	cluster.On(t, node, "systemctl kill --signal=STOP"+watchers)
	defer cluster.On(t, node, "systemctl kill --signal=CONT"+watchers)
	// Pacemaker's monitors can add to a count, and nothing takes away from it.
	fewest := math.MaxInt
	for try := 0; try < 10 && fewest > limit; try++ {
		if out, code := cluster.apply(t, "--assert-idempotent"); code != 0 {
			t.Fatalf("exit %d\n%s", code, out)
		}
		n, err := strconv.Atoi(strings.TrimSpace(cluster.On(t, node, "tail -n 1 /run/processes")))
		if err != nil || n < 20 { // the probes run more programs than that
			t.Fatalf("%d is not the count of a run: %v", n, err)
		}
		fewest = min(fewest, n)
	}
	t.Logf("%d of %d processes", fewest, limit)
	if fewest > limit {
		t.Errorf("want at most %d", limit)
	}
}
