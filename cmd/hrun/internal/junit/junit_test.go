package junit

import (
	"encoding/xml"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/runner/report"
)

func write(t *testing.T, how record.Ending, events ...report.Event) string {
	t.Helper()
	r := New(record.Policy{Diffs: true, Output: true})
	for _, e := range events {
		r.Report(e)
	}
	var b strings.Builder
	started := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	if err := r.Write(&b, record.Head{Started: started, Command: []string{"hrun", "apply"}}, started.Add(2*time.Second), how); err != nil {
		t.Fatal(err)
	}
	if err := xml.Unmarshal([]byte(b.String()), new(struct{})); err != nil {
		t.Fatalf("%v in %s", err, &b)
	}
	return b.String()
}

func task(name string, result report.Result) report.Event {
	return report.Event{Kind: report.Task, Host: "web1", Stage: "web", Task: name, Result: result}
}

// testdata/run.xml is valid according to junit-10.xsd of Jenkins's xUnit plugin.
func TestDocument(t *testing.T) {
	const hostile = "\x1b[1;31mred\x1b[0m \x00\x07\x1b]0;title\xff\ufffe ]]> <a b=\"&\">"
	changed, failed := task("same", report.Changed), task(hostile, report.Failed)
	changed.Took, changed.Steps = 1500*time.Millisecond, []report.Step{{Field: "content", Was: "a\n", Want: "password = hunter2\n"}}
	failed.Err, failed.Stderr, failed.Hint, failed.Source = errors.New(hostile), hostile, "fix it", "site.yml:7"
	got := write(t, record.Ending{Status: 2},
		report.Event{Kind: report.Warning, Warning: "careful"}, task("same", report.OK), changed, failed, task("later", report.Skipped),
		report.Event{Kind: report.Host, Host: "db", Result: report.Unreachable, Err: errors.New("db: connection refused")})
	want, _ := os.ReadFile("testdata/run.xml")
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s\n%s", diff, got)
	}
}

func TestExitStatusShows(t *testing.T) {
	for want, how := range map[string]record.Ending{
		`tests="1" failures="0" errors="0"`: {},
		`tests="1" failures="1" errors="0"`: {Status: 3, Pending: true, Errors: []string{"changes are pending"}},
		`tests="2" failures="0" errors="1"`: {Status: 130, Interrupted: true},
	} {
		if got := write(t, how, task("one", report.Planned)); !strings.Contains(got, `<testsuites name="hrun apply" `+want) {
			t.Errorf("%+v: got %s", how, got)
		}
	}
}

func TestSizeIsBounded(t *testing.T) {
	r := New(record.Policy{Output: true})
	failed := task("script", report.Failed)
	failed.Stdout = strings.Repeat(strings.Repeat("x", 999)+"\n", 250)
	for range 100 {
		r.Report(failed)
	}
	cases := r.hosts["web1"]
	if r.size > maxText+len(failed.Stdout) || cases[0].Stdout == "" || cases[99].Stdout != "" || cases[99].Failure == nil || len(r.warnings) != 1 {
		t.Errorf("got %d bytes and %q", r.size, r.warnings)
	}
	r.size = maxDetailed + 1
	r.Exec(time.Time{}, report.Exec{Host: "db", Stdout: "answer"})
	if r.hosts["db"][0].Stdout != "" {
		t.Error("kept the output of a command that succeeded")
	}
}
