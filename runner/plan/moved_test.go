package plan

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestEditsOfMovedTasks(t *testing.T) {
	task := func(title, content string) Task {
		return Task{Host: "a", Stage: "s", Task: title, Result: report.Planned, Steps: []Step{{"content", "absent", content}}}
	}
	then := Plan{Tasks: []Task{task("file /opt/v1/bin/app", "runs v1")}}
	for name, c := range map[string]struct {
		now  Task
		want []string
	}{
		"moved and edited":     {task("file /opt/v2/bin/app", "stops v2"), []string{"file /opt/v2/bin/app: content differs from the plan"}},
		"only moved":           {task("file /opt/v2/bin/app", "runs v1"), nil},
		"names its directory":  {task("file /opt/v2/bin/app", "runs v2"), nil},
		"masked":               {task("file /opt/v2/bin/app", "runs (secret)"), nil},
		"only edited":          {task("file /opt/v1/bin/app", "stops"), nil},
		"another file":         {task("file /opt/v1/bin/tool", "stops"), nil},
		"a namesake elsewhere": {task("file /usr/local/bin/app", "stops"), nil},
		"another kind of task": {task("line /opt/v1/bin/app", "stops"), nil},
	} {
		if got := movedEdits(then.Compare([]Task{c.now})); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
