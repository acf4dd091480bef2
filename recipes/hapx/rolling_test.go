package hapx

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// onNode runs a script on a node whose units started 100 s after its boot, and whose arbiter
// does not answer. markers has the times of pending handlers, in hundredths of a second.
func onNode(t *testing.T, paused bool, markers map[string]string, script sh.Script) string {
	t.Helper()
	host := taskstest.NewHost(t, "dash", map[string]string{
		"systemctl":             "echo LoadState=loaded ActiveState=active InactiveExitTimestampMonotonic=100000000",
		"corosync-qdevice-tool": "exit 1",
	})
	setup := sh.Script(`hrun_state=$ROOT; cd "$ROOT" && mkdir owed && read -r boot </proc/sys/kernel/random/boot_id || exit` + "\n")
	if paused {
		setup += `echo '<nvpair name="` + maintenance.Mark + `"/>' >cib.xml` + "\n"
	}
	for name, at := range markers {
		setup += `echo "$boot" ` + sh.Word(at) + " >owed/" + sh.Word(program.Marker{Name: name}.File()) + "\n"
	}
	r := host.Run(setup + sh.Script(strings.ReplaceAll(string(script), maintenance.CIB, "cib.xml")))
	if r.Status != 0 {
		t.Fatalf("%+v", r)
	}
	return strings.TrimSpace(r.Stdout)
}

func TestOnlyANodeWithNothingToRestartSkipsTheGates(t *testing.T) {
	const satisfied, due = "5000", "20000"
	for name, c := range map[string]struct {
		paused  bool
		markers map[string]string
		want    string
	}{
		"both have restarted":                 {true, map[string]string{corosync.Restart: satisfied, pacemaker.RestartHandler: satisfied}, "free"},
		"corosync is due":                     {true, map[string]string{corosync.Restart: due, pacemaker.RestartHandler: satisfied}, "ranked"},
		"pacemaker is due":                    {true, map[string]string{pacemaker.RestartHandler: due}, "ranked"},
		"one marker is left":                  {true, map[string]string{pacemaker.RestartHandler: satisfied}, "free"},
		"a probe fails":                       {true, map[string]string{corosync.Restart: "damaged!", pacemaker.RestartHandler: satisfied}, "ranked"},
		"a check has only planned the change": {true, nil, "ranked"},
		"not paused":                          {false, map[string]string{pacemaker.RestartHandler: satisfied}, "ranked"},
	} {
		got := onNode(t, c.paused, c.markers, freeIfRestarted()+"echo ranked")
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAChangeOfCorosyncDoesNotWaitForTheVote(t *testing.T) {
	for name, c := range map[string]struct {
		paused  bool
		markers map[string]string
		want    string
	}{
		"in maintenance mode":       {true, nil, "holds"},
		"the watchdog has ended it": {false, map[string]string{corosync.LeaveMaintenance: "-"}, "holds"},
		"without a change":          {false, nil, "not yet"},
	} {
		got := onNode(t, c.paused, c.markers, newVoteGate().Probe())
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
