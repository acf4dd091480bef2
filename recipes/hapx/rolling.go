package hapx

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/qdevice"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// rolling returns the rolling update that restarts corosync and pacemaker. Its gates must not
// wait for what only a later step brings about, or no run could finish the change.
func (r Recipe) rolling(names []string) *recipes.Rolling {
	rolling := pacemaker.Rolling(names, r.Cluster)
	rolling.Rank = freeIfRestarted() + rolling.Rank
	if r.Arbiter != "" {
		rolling.Gate = append([]tasks.Task{newVoteGate()}, rolling.Gate...)
	}
	return rolling
}

// freeIfRestarted lets a node remove its satisfied markers without a turn, and so without gates.
// After a restart of all nodes, the cluster may lack quorum until the last handler ends wait_for_all.
func freeIfRestarted() sh.Script {
	probe := func(handler, unit string) sh.Script {
		return "marker() " + sh.Subshell(program.Marker{Name: handler, Action: systemd.Restart(unit)}.Probe())
	}
	return "if " + pacemaker.Paused + `; then
` + probe(corosync.Restart, "corosync") + `
corosync=$(marker)
` + probe(pacemaker.RestartHandler, "pacemaker") + `
case $corosync,$(marker) in none,paid|paid,paid) echo free; exit 0 ;; esac
fi
`
}

// voteGate waits for the arbiter's vote only if pacemaker restarts alone. A change of corosync
// runs in maintenance mode, where the vote is not needed, and the arbiter may reject the node
// until a later stage has renewed its certificate.
type voteGate struct {
	wait.Until
	Plain tasks.Task `definition:"instead"` // saved plans hold it
}

func newVoteGate() voteGate {
	plain := qdevice.VotingIfRunning()
	return voteGate{Until: plain, Plain: plain}
}

func (g voteGate) Probe() sh.Script {
	return "if " + maintenance.Unfinished() + "; then echo holds; exit 0; fi\n" + g.Until.Probe()
}
