package htmlreport

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// markup would run a script and load a picture, in any context.
const markup = `"'></code></pre></title></svg><script>window.owned=1</script><img src=http://127.0.0.1:9/x onerror="window.owned=1">` + "\x1b[2J\u202e"

// fleet returns the page of a run in which web007 and web008 fail, web009 is unreachable, and
// every fourth host changes. Each text of the run ends with the suffix.
func fleet(t *testing.T, hosts int, suffix string) string {
	t.Helper()
	started := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	r := record.NewRecorder(started, nil, record.Policy{Diffs: true, Output: true})
	summary := &report.Summary{Elapsed: time.Minute, Hosts: map[string]report.Counts{}, Failed: true}
	r.Report(report.Event{Kind: report.Warning, Warning: "the certificate expires in 9 days" + suffix})
	for i := 1; i <= hosts; i++ {
		e := report.Event{
			Kind: report.Task, Time: started.Add(time.Duration(i) * 50 * time.Second / time.Duration(hosts)),
			Host: fmt.Sprintf("web%03d", i), Stage: "web" + suffix, Task: "packages nginx" + suffix, Result: report.OK,
		}
		r.Report(e)
		c := report.Counts{OK: 1}
		e.Task, e.Took, e.Time = "file /etc/nginx/nginx.conf"+suffix, 2*time.Second, e.Time.Add(3*time.Second)
		e.Steps = []report.Step{{Field: "content", Was: "workers 2;\n", Want: "workers 4;" + suffix + "\n", Expect: "a reload" + suffix}}
		switch {
		case i == 7 || i == 8:
			e.Result, e.Err, e.Stderr, e.Hint, e.Source = report.Failed, errors.New("rejected"+suffix), "unknown directive\nline 1"+suffix, "fix it"+suffix, "site.yml:7"+suffix
			c.Failed++
		case i == 9:
			e, c.Unreachable = report.Event{Kind: report.Host, Time: e.Time, Host: e.Host, Result: report.Unreachable, Err: errors.New("refused" + suffix)}, true
		case i%4 == 0:
			e.Result, c.Changed = report.Changed, 1
		default:
			e.Steps, e.Took, c.OK = nil, 0, 2
		}
		r.Report(e)
		summary.Hosts[e.Host] = c
	}
	r.Exec(started, report.Exec{Host: "web001" + suffix, Stdout: "up" + suffix, Stderr: "3 days" + suffix})
	r.Report(report.Event{Kind: report.Done, Summary: summary})
	r.End(started.Add(time.Minute), record.Ending{Status: 2, Errors: []string{"stopped" + suffix}})
	head := record.Head{ID: "3f9a" + suffix, Hrun: "v1" + suffix, Started: started, User: "ann@desk" + suffix, Dir: "/srv" + suffix, Command: []string{"hrun", "site.yml" + suffix}}
	run, err := record.Assemble(head, r.Take())
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := Write(&b, run); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestPage(t *testing.T) {
	page := fleet(t, 12, "")
	for text, want := range map[string]int{
		"<h1>2 hosts failed, 1 host unreachable, 2 changes made</h1>": 1,
		`<span class="hosts">web[007-008]</span>`:                     1,
		`<span class="hosts">web[004,012]</span>`:                     1,
		"unknown directive":                               1,
		`<span class="add">&#43;workers 4;`:               2, // of the change, and of the failure
		`<details class="item" data-tones="failed">`:      2,
		`<details class="item" data-tones="unreachable">`: 1,
		"default-src &#39;none&#39;":                      1,
	} {
		if got := strings.Count(page, text); got != want {
			t.Errorf("%s occurs %d times, want %d", text, got, want)
		}
	}
}

func TestTextStaysText(t *testing.T) {
	page := fleet(t, 12, markup)
	if strings.Count(page, "<script") != 1 || strings.Contains(page, "<img") || strings.ContainsAny(page, "\x1b\u202e") {
		t.Error(page)
	}
}

func TestHugeRun(t *testing.T) {
	page := fleet(t, 10_000, "")
	if len(page) > 1<<20 || !strings.Contains(page, "9500 more hosts") || !strings.Contains(page, `<span class="name">web009</span>`) {
		t.Errorf("the page has %d bytes, or lacks a failed host or the count of the others", len(page))
	}
}

func TestSkippedTasksComeLast(t *testing.T) {
	started := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	r := record.NewRecorder(started, nil, record.Policy{})
	r.Report(report.Event{Kind: report.Skip, Time: started, Host: "web", Task: "for another system", Result: report.Skipped})
	r.Report(report.Event{Kind: report.Task, Time: started, Host: "web", Task: "configure", Result: report.Changed})
	r.Report(report.Event{Kind: report.Warning, Time: started, Warning: "the certificate expires in 9 days"})
	r.End(started.Add(time.Minute), record.Ending{})
	run, err := record.Assemble(record.Head{Started: started}, r.Take())
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := Write(&b, run); err != nil {
		t.Fatal(err)
	}
	rest := b.String()
	for _, heading := range []string{"Warnings", "Changes", "Timeline of tasks", "Skipped"} {
		_, after, found := strings.Cut(rest, "<h2>"+heading+"</h2>")
		if !found {
			t.Fatalf("the section %s is missing or too early", heading)
		}
		rest = after
	}
}

func TestCardOfWaitingStagesHasTheirHeading(t *testing.T) {
	started := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	r := record.NewRecorder(started, nil, record.Policy{})
	r.Report(report.Event{
		Kind: report.Task, Time: started, Host: "web", Stage: "facts", ID: program.RestOfPlay, Task: "stages that need app", Result: report.Waiting,
	})
	r.End(started.Add(time.Minute), record.Ending{})
	run, err := record.Assemble(record.Head{Started: started}, r.Take())
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	err = Write(&b, run)
	if err != nil || !strings.Contains(b.String(), ">later stages · 1 host") {
		t.Errorf("error %v, page:\n%s", err, &b)
	}
}
