package reporttext

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestVerdict(t *testing.T) {
	v := VerdictOf(&report.Summary{Interrupted: true, Elapsed: 400 * time.Millisecond, Hosts: map[string]report.Counts{"a": {OK: 2}, "b": {Changed: 1}}})
	if v.Text != "Interrupted: 1 change made" || v.Counts != "1 change made" || v.Size != "2 hosts, 3 tasks, 0.4 s" || !v.Broken {
		t.Errorf("got %+v", v)
	}
}

func TestHosts(t *testing.T) {
	if got := Hosts([]string{"web02", "db", "web01", "web07", "web01"}); got != "db, web[01-02,07]" {
		t.Errorf("got %q", got)
	}
}

func TestStep(t *testing.T) {
	for _, c := range []struct {
		step     report.Step
		words    string
		complete bool
	}{
		{report.Step{Field: "content", Was: "a\nb\n", Want: "a\nc\nd\n"}, "content +2 -1", false},
		{report.Step{Field: "mode", Was: "0600", Want: "0644", Expect: "a restart"}, "mode: 0600 -> 0644", true},
		{report.Step{Field: "line", Was: "a", Want: "a value that is too long to be shown in a line"}, "updated line", false},
	} {
		e := report.Event{Task: "file /x", Result: report.Changed, Steps: []report.Step{c.step}}
		if words := Changes(e); len(words) != 1 || words[0] != c.words || IsComplete(e, c.step) != c.complete {
			t.Errorf("%+v: got %q, %t", c.step, words, IsComplete(e, c.step))
		}
		e.Result = report.Failed
		if Changes(e) != nil {
			t.Errorf("%+v has failed: got %q", c.step, Changes(e))
		}
	}
}

func TestProblems(t *testing.T) {
	failure := func(host string) report.Event {
		return report.Event{
			Kind: report.Task, Host: host, Stage: "web", Task: "file /x", Result: report.Failed, Hint: "fix it",
			Err: errors.New(host + ": web: file /x: rejected: bad line"), Stderr: "checking\nbad line\n",
		}
	}
	var got Problems
	for _, e := range []report.Event{
		failure("web1"), {Kind: report.Task, Host: "web3", Task: "other", Result: report.Changed}, failure("web2"),
		{Kind: report.Host, Host: "db", Result: report.Unreachable, Locked: true, Err: errors.New("db: another run holds the lock")},
	} {
		got.Add(e)
	}
	site := failure("web1")
	site.Err, site.Stderr = nil, ""
	both := []string{"web1", "web2"}
	want := []*Problem{
		{
			Result: report.Failed, Cause: "rejected", Hint: "fix it", Hosts: both, Sites: []*Site{{Event: site, Hosts: both}},
			Output: Excerpt{Lines: []string{"checking", "bad line"}, Reason: "bad line"},
		},
		{Result: Locked, Cause: "another run holds the lock", Hosts: []string{"db"}},
	}
	if diff := cmp.Diff(want, got.All); diff != "" {
		t.Error(diff)
	}
}
