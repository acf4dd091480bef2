package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/undo/restore"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/session/lockout"
)

// protection returns nil unless hosts are to take back changes that lock hrun out.
func (r *run) protection() *lockout.Hosts {
	e := r.engine
	scope, within := e.protected()
	if within <= 0 {
		return nil
	}
	return lockout.New(lockout.Config{
		Scope: scope, Within: within, Run: e.HostRecord.Run.ID, Sessions: r.sessions, Timing: e.Timing,
		Undo: restore.OnHost(), Writable: hostrecord.Create,
		Warn: func(host, text string) { r.events.WarnOf(host, warning.UnprotectedLogin.Label(text)) },
	})
}

// protected returns what the hosts take back, and how long they wait for a login. That is 0 if they do neither.
func (e Engine) protected() (lockout.Scope, time.Duration) {
	switch {
	case e.UndoOnLockout > 0 || e.HostRecord == nil || e.Check:
		return lockout.WholeRun, e.UndoOnLockout
	case e.HostRecord.Run.Undoes != "":
		return lockout.Undo, e.HostRecord.LoginTest
	case e.Leftovers != nil && e.Leftovers.Review != nil:
		return lockout.Prune, e.HostRecord.LoginTest
	}
	return lockout.WholeRun, 0
}

// requireRecords refuses stages whose hosts could not undo the run. A host that only joins later is refused
// at its first change.
func (r *run) requireRecords(stages []*recipes.Stage) error {
	if r.engine.UndoOnLockout == 0 {
		return nil
	}
	var lacking []string
	for _, h := range hostsOf(slices.DeleteFunc(slices.Clone(stages), (*recipes.Stage).ReadOnly)) {
		_, recorded := r.engine.HostRecord.For(h)
		if !recorded && !program.IsAuxiliary(h) && r.fleet.Selected(h.Name) {
			lacking = append(lacking, h.Name)
		}
	}
	if lacking == nil {
		return nil
	}
	slices.Sort(lacking)
	return fmt.Errorf("%s needs the host record: set %s: true in the inventory for %s",
		r.engine.Audience.Setting("--undo-on-lockout", "Options.UndoOnLockout"), hostrecord.Variable, strings.Join(slices.Compact(lacking), ", "))
}
