package runner

import (
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Neither the title nor the digest of a playbook's task says where it runs, so a plan names the delegates.

// delegates are those of the changes that one check has found. It is safe for concurrent use.
type delegates struct{ byChange sync.Map }

type changeKey struct{ host, id, digest string }

func (d *delegates) add(change report.Event, delegate string) {
	d.byChange.Store(changeKey{change.Host, change.ID, change.Digest}, delegate)
}

// addedTo returns the tasks of the check with their [plan.Task.Delegate].
func (d *delegates) addedTo(tasks []plan.Task) []plan.Task {
	tasks = slices.Clone(tasks)
	for i, t := range tasks {
		if name, ok := d.byChange.Load(changeKey{t.Host, t.ID, t.Digest}); ok {
			tasks[i].Delegate = name.(string)
		}
	}
	return tasks
}

// sameTarget compares the delegates of two changes, and their paths, which the digest of a task with secrets
// leaves out. Moved may be nil.
func sameTarget(then, now plan.Task, moved *planinput.Relocation) bool {
	isKnown := func(path string) bool {
		return strings.HasPrefix(path, "/") && !strings.Contains(redact.Name(path), sh.Masked)
	}
	samePath := !isKnown(then.Path) || !isKnown(now.Path) || slices.Contains(moved.Texts(now.Path), then.Path)
	return samePath && then.Delegate == now.Delegate
}

// targetDifferences returns the planned changes that would now be made on another host or at another path.
func targetDifferences(planned, found []plan.Task, moved *planinput.Relocation) (ds []plan.Difference) {
	type work struct{ host, stage, digest string }
	workOf := func(t plan.Task) work { return work{t.Host, t.Stage, t.Digest} }
	left := map[work][]*plan.Task{}
	for i, t := range found {
		if t.Digest != "" {
			left[workOf(t)] = append(left[workOf(t)], &found[i])
		}
	}
	var unmatched []plan.Task
	for _, then := range planned {
		w := workOf(then)
		if i := slices.IndexFunc(left[w], func(now *plan.Task) bool { return sameTarget(then, *now, moved) }); i >= 0 {
			left[w] = slices.Delete(left[w], i, i+1)
		} else if len(left[w]) > 0 {
			unmatched = append(unmatched, then)
		}
	}
	for _, then := range unmatched {
		if w := workOf(then); len(left[w]) > 0 {
			ds = append(ds, plan.Difference{Then: &then, Now: left[w][0]})
			left[w] = left[w][1:]
		}
	}
	return ds
}
