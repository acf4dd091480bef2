package reporttext

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

func TestANewFileHasItsAttributesOnceInTheHistory(t *testing.T) {
	const created = "created (7 lines, mode 750, owner root:root)"
	e := report.Event{Kind: report.Task, Type: report.TypeTask, Result: report.Changed, Steps: []report.Step{
		{Op: tasks.Create, Field: "content", Was: "(not recorded)", Want: "(changed)", Summary: tasks.Summary{Done: created}},
		{Op: tasks.Create, Field: "attributes", Was: "(not recorded)", Want: "(changed)", Summary: tasks.Summary{Done: "created attributes"}},
	}}
	if got := Changes(e); !slices.Equal(got, []string{created}) {
		t.Errorf("got %q", got)
	}
}
