package runner

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/runner/internal/savedplan/seal"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestArgumentsOfTasksWithOneDiffAreToldApart(t *testing.T) {
	var a arguments
	var key seal.Key
	var planned []plan.Task
	a.reset()
	for stage, now := range map[string]string{"first": "first", "second": "edited"} {
		planned = append(planned, plan.Task{Stage: stage, Task: stage, ID: "1", Digest: "d", Arguments: key.Digest("arguments", stage)})
		a.add(report.Event{Stage: stage, ID: "1", Digest: "d"}, now, false)
	}
	if got, _ := a.changes(planned, planned, key, nil); !slices.Equal(got, []string{"an argument of second has changed"}) {
		t.Errorf("got %q", got)
	}
}
