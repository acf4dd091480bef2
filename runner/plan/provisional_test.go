package plan

import (
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestApproverLeavesRoomAfterACommand(t *testing.T) {
	p := Plan{Tasks: []Task{
		{Host: "a", Stage: "first", ID: "1", Task: "early", Result: report.OK},
		{Host: "a", Stage: "second", ID: "1", Task: "before", Result: report.OK},
		{Host: "a", Stage: "second", ID: "2", Task: "command", Result: report.Planned, Digest: "planned", Opaque: true},
		{Host: "a", Stage: "second", ID: "3", Task: "after", Result: report.OK, Provisional: true},
		{Host: "b", Stage: "second", ID: "3", Task: "after", Result: report.OK},
	}}
	for _, c := range []struct {
		host, stage, id, task, digest string
		approved                      bool
	}{
		{"a", "second", "2", "command", "planned", true},
		{"a", "second", "2", "command", "other", false},
		{"a", "second", "1", "before", "other", false},
		{"a", "second", "3", "after", "other", true},
		{"a", "second", "4.1", "new", "other", true},
		{"a", "second", "4", "new", "other", false}, // the recipe has another task
		{"a", "third", "1", "new", "other", true},
		{"a", "first", "2", "new", "other", false},
		{"b", "second", "3", "after", "other", false},
		{"b", "second", "4", "new", "other", false},
	} {
		err := p.Approver()(report.Event{Host: c.host, Stage: c.stage, ID: c.id, Task: c.task, Digest: c.digest, Result: report.Planned})
		if (err == nil) != c.approved {
			t.Errorf("%+v: %v", c, err)
		}
	}
	now := append([]Task{}, p.Tasks...)
	now[3].Result = report.Planned
	if len(p.Compare(now)) != 1 {
		t.Error("a provisional task that has drifted is not a difference")
	}
}
