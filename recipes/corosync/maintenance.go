package corosync

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/rejoin"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Maintenance keeps the resource manager from stopping its resources while
// corosync restarts or its node list changes. Only Purge is optional.
type Maintenance struct {
	Enter   sh.Script    // turns maintenance mode on; must be safe to repeat
	Leave   tasks.Action // waits for all members, and turns it off
	Passive sh.Script    // a condition that is true if losing quorum stops nothing
	Purge   tasks.Action // makes the resource manager drop removed nodes, on all members at once
}

// enter returns the script that turns maintenance mode on, if there is any.
func (m *Maintenance) enter() sh.Script {
	if m == nil {
		return ":"
	}
	return sh.Subshell(m.Enter)
}

func (m *Maintenance) passive() sh.Script {
	if m == nil {
		return "false"
	}
	return m.Passive
}

// warning tells what clients will notice of an event.
func (m *Maintenance) warning(event string) string {
	if m == nil {
		return event + ", which may interrupt the cluster's service"
	}
	return event + " in maintenance mode: clients notice nothing, but there is no failover until all nodes have joined. If the run fails or is interrupted, apply again to finish the change"
}

// restart returns the action that restarts corosync. It enters maintenance mode
// again, in case somebody ended it after an interrupted run. later names the handlers
// that the restart satisfies, so that pacemaker is not stopped again while it joins.
func (m *Maintenance) restart(later []string) tasks.Action {
	plain := systemd.Restart("corosync")
	if m == nil {
		return plain
	}
	return pausedRestart{Restart: plain, Enter: m.enter(), Later: later}
}

type pausedRestart struct {
	systemd.Restart
	Enter sh.Script
	Later []string `definition:"-"`
}

func (r pausedRestart) Do() sh.Script {
	return sh.Lines(rejoin.Await(), r.Enter, program.Timestamp(r.Later...), sh.Subshell(r.Restart.Do()))
}

// entering is the action of [EnterMaintenance].
type entering sh.Script

// Do first waits for pacemaker, so that the nodes are ready at the same time for a
// restart that they must do together.
func (e entering) Do() sh.Script { return sh.Lines(rejoin.Await(), sh.Subshell(sh.Script(e))) }

// Paid reports whether corosync is stopped, or has started since the change.
func (entering) Paid() sh.Script { return systemd.Reload("corosync").Paid() }
