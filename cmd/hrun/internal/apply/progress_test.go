package apply

import (
	"errors"
	"regexp"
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

func TestProgressOfTasksThatThePlanCannotList(t *testing.T) {
	saved := plan.Plan{Format: plan.Format, Tasks: []plan.Task{
		{Host: "a", Task: "tasks after one", ID: "1", Result: report.Waiting, UsesResults: true},
		{Host: "a", Task: "tasks after two", ID: "2", Result: report.Waiting, UsesResults: true},
		{Host: "a", Task: "last", ID: "9", Result: report.Planned},
	}}
	for events, c := range map[string]struct {
		left   string
		atRisk bool
	}{
		"1.1=changed 2.1=changed 3=failed":         {"stopped at: task 3\n not done: last", false},
		"2.1=changed 3=failed":                     {"stopped at: task 3\n not done: last", false},
		"1.1=changed 2.1=changed 2.2=failed":       {"stopped at: task 2.2\n begun: tasks after two\n not done: last", true},
		"1.1=changed 1.2=failed 3.1=changed":       {"stopped at: task 1.2\n begun: tasks after one\n not done: tasks after two; last", true},
		"1.1=changed":                              {"changed: task 1.1\n begun: tasks after one\n not done: tasks after two; last", true},
		"2.1=changed 2.2=skipped 2.3=skipped 3=ok": {"changed: task 2.1\n begun: tasks after two\n not done: last", true},
	} {
		p := newProgress(saved, outlet.Policy{})
		out := p.before(report.Func(func(report.Event) {}))
		for event := range strings.FieldsSeq(events) {
			id, result, _ := strings.Cut(event, "=")
			out.Report(report.Event{Kind: report.Task, Host: "a", Task: "task " + id, ID: id, Result: report.Result(result)})
		}
		result := runner.Result{Hosts: map[string]runner.HostResult{"a": {Err: errors.New("stopped")}}}
		got := regexp.MustCompile(" +").ReplaceAllString(p.describe(result, false), " ")
		if !strings.HasSuffix(got, c.left+"\n") {
			t.Errorf("after %s:\n%s", events, got)
		}
		if advice := p.atRisk(result, false); (advice != "") != c.atRisk {
			t.Errorf("after %s, the advice is %q", events, advice)
		}
	}
}
