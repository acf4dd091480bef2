package converge

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/runner/report"
)

// LocalTask is a task that has run on this machine, or was in sync there. Unlike a step of the play, it
// has the paths that a module in YAML or a function of After has chosen.
type LocalTask struct {
	Host, Line string
	InYAML     string // the title of such a step, since all have one line; otherwise ""
	Direct     bool   // the connection is local; otherwise the paths may be those of a container
	Delegated  bool
	Applied    bool
	Script     bool // it may write files that it does not name

	Paths      []string // see [localuse.Paths]
	Overwrites []string // see [localuse.Overwrites]; only if it has succeeded
}

// WatchLocalTasks starts the list for [Fleet.TakeLocalTasks], which most runs do not need. No host may be at work.
func (f *Fleet) WatchLocalTasks() { f.local.watched = true }

// TakeLocalTasks returns those of the stage that has just ended.
func (f *Fleet) TakeLocalTasks() []LocalTask {
	all := f.local.tasks
	f.local.tasks = nil
	return all
}

func (it *item) noteLocalTask(r report.Result) {
	l := &it.host.fleet.local
	if !l.watched || it.task == nil || r == report.Skipped || !it.host.SharesKernel() {
		return
	}
	t := LocalTask{
		Host:      it.owner.Name,
		Line:      cmp.Or(it.ofFlow, it.step).Caller.Short(),
		Direct:    it.host.machine() == controlNode,
		Delegated: it.step.On != nil,
		Applied:   r != report.OK || it.applied > 0,
		Script:    it.runsScript() && localuse.MayWrite(innermost(it.task)),
		Paths:     localuse.Paths(innermost(it.task)),
	}
	if it.ofFlow != nil {
		t.InYAML = it.ofFlow.Title
	}
	if r == report.OK || r == report.Changed {
		t.Overwrites = localuse.Overwrites(innermost(it.task))
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tasks = append(l.tasks, t)
}
