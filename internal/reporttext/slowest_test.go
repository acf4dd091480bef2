package reporttext_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestSlowestAddsUpEachHostByItself(t *testing.T) {
	var timings reporttext.Timings
	add := func(host, task, place, role string, seconds time.Duration) {
		timings.Add(report.Event{Kind: report.Task, Playbook: true, Stage: "s", Host: host, Task: task, Place: place, Role: role, Spent: seconds * time.Second})
	}
	add("a", "web : pull (item=x)", "web.yml:1", "web", 2)
	add("b", "web : pull (item=x)", "web.yml:1", "web", 4)
	add("a", "web : pull (item=y)", "web.yml:1", "web", 3)
	add("b", "web : start", "web.yml:5", "web", 2)
	add("a", "command", "site.yml:7", "", 1)
	add("a", "command", "site.yml:8", "", 9)
	add("a", "debug", "site.yml:9", "", 0)
	want := &report.Slowest{
		Tasks: []report.Timing{
			{Name: "command", Stage: "s", Place: "site.yml:8", Host: "a", Spent: 9 * time.Second},
			{Name: "web : pull", Stage: "s", Place: "web.yml:1", Host: "a", Spent: 5 * time.Second},
			{Name: "web : start", Stage: "s", Place: "web.yml:5", Host: "b", Spent: 2 * time.Second},
			{Name: "command", Stage: "s", Place: "site.yml:7", Host: "a", Spent: time.Second},
		},
		Roles: []report.Timing{{Name: "web", Host: "b", Spent: 6 * time.Second}},
	}
	if got := timings.Slowest(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
