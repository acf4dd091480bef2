package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/restore"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/lockout"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// protection returns nil unless hosts are to undo a run that locks hrun out.
func (e Engine) protection(sessions *session.Manager) *lockout.Hosts {
	if e.UndoOnLockout == 0 {
		return nil
	}
	return lockout.New(lockout.Config{
		Within: e.UndoOnLockout, Run: e.HostRecord.Run.ID, Sessions: sessions, Timing: e.Timing,
		Undo: restore.OnHost() + "\nundo_runs \"$@\"", Writable: hostrecord.Create,
	})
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
