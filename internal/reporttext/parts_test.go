package reporttext

import (
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestPartsOfATaskAreJoinedByHost(t *testing.T) {
	part := func(host, id, field string, continued bool) report.Event {
		return report.Event{Kind: report.Task, Host: host, ID: id, Took: 1, Steps: []report.Step{{Field: field}}, Continued: continued}
	}
	var parts Parts
	if _, complete := parts.Join(part("a", "1", "reload", true)); complete {
		t.Error("the first part is complete")
	}
	if e, complete := parts.Join(part("b", "1", "other", false)); !complete || len(e.Steps) != 1 {
		t.Errorf("another host got %+v", e)
	}
	e, complete := parts.Join(part("a", "1[#1]", "restart", false))
	if !complete || e.ID != "1" || e.Took != 2 || len(e.Steps) != 2 || e.Steps[0].Field != "reload" {
		t.Errorf("got %+v", e)
	}
	if e, _ := parts.Join(part("a", "2", "next", false)); len(e.Steps) != 1 {
		t.Errorf("the next task got %+v", e)
	}
}

func TestPackagesAreNamed(t *testing.T) {
	for _, c := range [][3]string{
		{"a not-installed\nb not-installed", "a installed\nb 1.2", "installed a b"},
		{"a 1\nb 1\nc absent", "a 2\nb not-installed\nc>=2 satisfied", "installed c, updated a, removed b"},
		{"a b", "c d", ""},
		{"a 1", "a 2\nb 2", ""},
	} {
		if got := Packages(c[0], c[1]).Done; got != c[2] {
			t.Errorf("%q -> %q: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}
