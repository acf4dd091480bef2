package upgrade

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/rejoin"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// restartCorosync does not return the handler of hapx, which enters maintenance mode: a
// node in standby has nothing to keep running.
func restartCorosync(h *recipes.Host) *recipes.Handler {
	return h.Handler("restart upgraded corosync", restartOnceJoined{"corosync"})
}

// restartOnceJoined waits for pacemaker, which the packages may have just started.
type restartOnceJoined struct{ systemd.Restart }

func (r restartOnceJoined) Do() sh.Script { return rejoin.Around(r.Restart.Do()) }
