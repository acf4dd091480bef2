package apply

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestProgressOfStagesThatThePlanCannotList(t *testing.T) {
	saved := plan.Plan{Tasks: []plan.Task{
		{Host: "localhost", Stage: "build", Task: "make", Result: report.Planned},
		{Host: "localhost", Stage: "facts", Task: "stages that need app", ID: program.RestOfPlay, Result: report.Waiting},
	}}
	for stage, want := range map[string]string{"build": "not done:   stages", "web": "begun:      stages"} {
		p := newProgress(saved, outlet.Policy{})
		p.before(report.Func(func(report.Event) {})).Report(report.Event{Kind: report.Task, Host: "localhost", Stage: stage, Task: "make", Result: report.Changed})
		if got := p.describe(runner.Result{}, true); !strings.Contains(got, want) {
			t.Errorf("after stage %s:\n%s", stage, got)
		}
	}
}
