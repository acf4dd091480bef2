package corosync

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/rejoin"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Either omission would stop a pacemaker that is still joining.
func TestEachRestartWaitsForPacemakerAndSatisfiesItsHandler(t *testing.T) {
	m := pair()
	m.Then, m.Maintenance = []string{"pacemaker"}, &Maintenance{Enter: ":", Leave: systemd.DaemonReload{}, Passive: ":"}
	h, err := recipestest.Host(m.Nodes[0].Name, m)
	if err != nil {
		t.Fatal(err)
	}
	restarts := 0
	for _, hd := range h.Handlers {
		before, _, found := strings.Cut(string(hd.Action.Do()), string(systemd.Restart("corosync").Do()))
		if !found {
			continue
		}
		restarts++
		for _, want := range []sh.Script{rejoin.Await(), program.Timestamp(Restart, "restart pacemaker")} {
			if !strings.Contains(before, string(want)) {
				t.Errorf("%s restarts corosync without:\n%s", hd.Name, want)
			}
		}
	}
	if restarts != 3 {
		t.Errorf("%d handlers restart corosync, want 3", restarts)
	}
}
