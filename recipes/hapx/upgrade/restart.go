package upgrade

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/rejoin"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// restartCorosync does not return the handler of hapx, which enters maintenance mode: a
// node in standby has nothing to keep running.
func restartCorosync(h *recipes.Host) *recipes.Handler {
	return h.Handler("restart upgraded corosync", restartOnceJoined{systemd.Restart("corosync")})
}

// restartOnceJoined waits for pacemaker, which the packages may have just started.
type restartOnceJoined struct {
	tasks.Refuser `definition:"instead"` // saved plans hold the plain action
}

func (r restartOnceJoined) Do() sh.Script {
	return sh.Lines(rejoin.Await(), program.Timestamp(pacemaker.RestartHandler), sh.Subshell(r.Refuser.Do()))
}
