package rename

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Labels returns the planned tasks with the labels of the items that a check has found to do the same. A
// digest does not tell where a task runs, so the delegated tasks of these names keep theirs.
func Labels(planned, found []plan.Task, delegated []string) []plan.Task {
	items := map[work][]plan.Task{}
	for _, t := range found {
		items[workOf(t)] = append(items[workOf(t)], t)
	}
	planned = slices.Clone(planned)
	for i, t := range planned {
		w := workOf(t)
		mayBeDelegated := slices.Contains(delegated, w.name) || strings.Contains(w.name, sh.Masked)
		if w.name == t.Task || mayBeDelegated || !isKnownWithoutLabel(t) || len(items[w]) == 0 {
			continue
		}
		planned[i].Task, planned[i].ID = items[w][0].Task, items[w][0].ID
		items[w] = items[w][1:]
	}
	return planned
}

// work is what an item does.
type work struct {
	host, stage, name, digest string
	path                      string // the digest of a task with secrets leaves it out
	result                    report.Result
}

func workOf(t plan.Task) work {
	name, _, _ := strings.Cut(t.Task, " (item=")
	return work{t.Host, t.Stage, name, t.Digest, t.Path, t.Result}
}

// isKnownWithoutLabel reports whether an item is a definite command or change of a file, or is certain to do nothing.
func isKnownWithoutLabel(t plan.Task) bool {
	if t.Digest == "" {
		return t.Result == report.OK && !t.Provisional && !t.Ran
	}
	return t.Result == report.Planned && (t.Path != "" || t.Opaque)
}
