package htmlreport

import (
	"fmt"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/runner/report"
)

func pageOf(t *testing.T, seconds time.Duration, hosts map[string]report.Counts, events func(*record.Recorder, time.Time)) page {
	t.Helper()
	start := time.Unix(1e9, 0)
	r := record.NewRecorder(start, nil, record.Policy{})
	events(r, start)
	r.Report(report.Event{Kind: report.Done, Summary: &report.Summary{Elapsed: seconds * time.Second, Hosts: hosts}})
	r.End(start.Add(seconds*time.Second), record.Ending{})
	run, err := record.Assemble(record.Head{Started: start}, r.Take())
	if err != nil {
		t.Fatal(err)
	}
	return newPage(run)
}

func TestEachBatchHasItsOwnBar(t *testing.T) {
	p := pageOf(t, 10, map[string]report.Counts{"a": {OK: 2}, "b": {OK: 2}}, func(r *record.Recorder, start time.Time) {
		for i, host := range []string{"a", "b"} {
			at := start.Add(time.Duration(5*i+1) * time.Second)
			r.Report(report.Event{Kind: report.Task, Time: at, Host: host, Task: "quick", Result: report.OK})
			r.Report(report.Event{Kind: report.Task, Time: at.Add(4 * time.Second), Host: host, Task: "slow", Result: report.OK, Spent: 4 * time.Second})
		}
	})
	got := ""
	for _, task := range p.Timeline.Stages[0].Tasks {
		for _, b := range task.Bars {
			got += fmt.Sprintln(task.Name, b.X, b.Width)
		}
	}
	if want := "quick 10.00% 0.50%\nquick 60.00% 0.50%\nslow 10.00% 40.00%\nslow 60.00% 40.00%\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestFilterCountsHostsAsTheHeadingDoes(t *testing.T) {
	hosts := map[string]report.Counts{"a": {Failed: 1}, "b": {Unreachable: true}, "c": {Unreachable: true, Locked: true}, "d": {Failed: 1, Unreachable: true}}
	p := pageOf(t, 1, hosts, func(*record.Recorder, time.Time) {})
	got := ""
	for _, s := range p.Shares {
		got += fmt.Sprint(s.Hosts, " ", s.Tone, ";")
	}
	if got != "2 failed;1 locked;1 unreachable;" || p.Verdict != "2 hosts failed, 1 host locked, 1 host unreachable" {
		t.Errorf("the filter has %q, and the heading %q", got, p.Verdict)
	}
}
