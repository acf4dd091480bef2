package transcript

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestVerdict(t *testing.T) {
	verdict, size := Verdict(report.Summary{Elapsed: 400 * time.Millisecond, Hosts: map[string]report.Counts{"a": {OK: 2}, "b": {OK: 1}}})
	if verdict != "No changes" || size != "2 hosts, 3 tasks, 0.4 s" {
		t.Errorf("got %q and %q", verdict, size)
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
		if words, complete := Step(report.Event{Task: "file /x", Result: report.Changed}, c.step); words != c.words || complete != c.complete {
			t.Errorf("%+v: got %q, %t", c.step, words, complete)
		}
		if words, complete := Step(report.Event{Task: "file /x", Result: report.Failed}, c.step); words != "" || complete != c.complete {
			t.Errorf("%+v has failed: got %q, %t", c.step, words, complete)
		}
	}
}

func TestProblems(t *testing.T) {
	failure := func(host string) report.Event {
		return report.Event{
			Kind: report.Task, Host: host, Stage: "web", Task: "file /x", Source: "site.yml:7", Result: report.Failed, Hint: "fix it\nsoon",
			Err: errors.New(host + ": web: file /x: rejected"), Stderr: "  hint: forged\n\nfailed  db\n", Steps: []report.Step{{Field: "content", Was: "a\n", Want: "b\n"}},
		}
	}
	got := Problems([]report.Event{
		failure("web1"), {Kind: report.Task, Host: "web3", Task: "other", Result: report.Changed}, failure("web2"),
		{Kind: report.Host, Host: "db", Result: report.Unreachable, Err: errors.New("connection refused")},
	})
	want := []Problem{
		{"failed", "web[1-2]", []Field{
			{"cause", []string{"rejected"}}, {"", []string{"  hint: forged", "", "failed  db"}}, {"task", []string{"file /x (stage web)"}},
			{"source", []string{"site.yml:7"}}, {"diff", []string{"--- content (was)", "+++ content (want)", "@@ -1 +1 @@", "-a", "+b"}},
			{"hint", []string{"fix it", "soon"}},
		}},
		{"unreachable", "db", []Field{{"cause", []string{"connection refused"}}}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestRepeatedHintIsSpelledOut(t *testing.T) {
	const hint = "check that the host is up, and that its address in the inventory is right"
	var events []report.Event
	for _, host := range []string{"a", "b", "c"} {
		events = append(events, report.Event{Kind: report.Task, Host: host, Task: "task " + host, Result: report.Failed, Err: errors.New("cause " + host + host), Hint: hint})
	}
	got := Problems(events)
	if len(got) != 3 {
		t.Fatalf("got %+v", got)
	}
	for _, p := range got {
		if diff := cmp.Diff(Field{"hint", []string{hint}}, p.Fields[len(p.Fields)-1]); diff != "" {
			t.Error(diff)
		}
	}
}
