//go:build lab

package hapx_test

import (
	"regexp"
	"strings"
	"testing"
)

// expectNoEarlyStop fails the test if a pacemaker that starts from now on is stopped before it has
// probed both resources. That is a race, which only sometimes ends in an outage.
func expectNoEarlyStop(t *testing.T) {
	t.Helper()
	since := now(t)
	entry := regexp.MustCompile(`(\S+ pacemaker-controld\[\d+\]): +notice: (Starting Pacemaker|Result of probe|Caught 'Terminated')`)
	t.Cleanup(func() {
		journal := onNodes(t, "journalctl -q --since @"+since+" SYSLOG_IDENTIFIER=pacemaker-controld")
		unprobed := map[string]int{}
		for _, match := range entry.FindAllStringSubmatch(journal, -1) {
			controller, event := match[1], match[2]
			switch {
			case strings.HasPrefix(event, "Starting"):
				unprobed[controller] = 2
			case strings.HasPrefix(event, "Result"):
				unprobed[controller]--
			case unprobed[controller] > 0:
				t.Errorf("%s was stopped before it had probed the resources", controller)
			}
		}
		if len(unprobed) == 0 {
			t.Errorf("no pacemaker has started:\n%s", journal)
		}
	})
}
