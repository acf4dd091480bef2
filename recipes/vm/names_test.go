package vm

import (
	"net/netip"
	"testing"

	"github.com/hrun-dev/hrun/tasks/hosts"
)

func TestResolvableKeepsAliases(t *testing.T) {
	task := resolvable{hosts.Entry{Address: netip.MustParseAddr("10.0.0.1"), Names: []string{"node"}}}
	header, _ := task.Entry.Sample()
	for line, unchanged := range map[string]bool{"10.0.0.1 node alias": true, "10.0.0.1 other": false, "10.0.0.2 node": false, "# 10.0.0.1 node": false} {
		if change, err := task.Plan(header + line + "\n"); err != nil || change.Empty() != unchanged {
			t.Errorf("%q: %d steps, error %v", line, len(change.Steps), err)
		}
	}
}
