package human

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"pgregory.net/rapid"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestWrap(t *testing.T) {
	for _, c := range []struct {
		in      string
		columns int
		want    string
	}{
		{"hrun: no space left", 0, "hrun: no space left"},
		{"hrun: no space left", 19, "hrun: no space left"},
		{"hrun: no space left", 18, "hrun: no space\n    left"},
		{"a /a/path/that/is/long", 14, "a\n    /a/path/\n    that/is/\n    long"},
		{"hrun: web1 printed\nhrun: done\n  detail", 0, "hrun: web1 printed\n    hrun: done\n  detail"},
	} {
		if got := Wrap(c.in, c.columns); got != c.want {
			t.Errorf("Wrap(%q, %d) = %q, want %q", c.in, c.columns, got, c.want)
		}
	}
}

func TestHostOutputFitsAndNeverStartsALine(t *testing.T) {
	piece := rapid.SampledFrom([]string{"FORGED", "\n", "\r", "\t", " ", "漢字", "\x1b[1G", pad("", 37), strings.Repeat("\u2800", 23)})
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOfN(piece, 5, 30).Draw(t, "text"), "") + " FORGED"
		columns := rapid.IntRange(40, 100).Draw(t, "columns")
		var out strings.Builder
		r := New(&out, Options{Diff: true, Color: true, Whole: true, Size: func() (int, int) { return columns, 24 }})
		for _, result := range []report.Result{report.Planned, report.Failed} {
			r.Report(report.Event{
				Kind: report.Task, Stage: "app", Host: "web1", Task: text, Result: result,
				Found: text, Err: errors.New(text), Hint: text, Stdout: text, Stderr: text,
				Steps: []report.Step{{Field: text, Was: text, Want: "new", Expect: text}},
			})
		}
		r.Exec(start, report.Exec{Host: "web1", Stdout: text, Stderr: text})
		value, _ := json.Marshal([]string{text, text})
		r.Facts(start, report.Facts{Host: "web1", Facts: []report.Fact{{Name: "os", Value: value}}})
		r.Report(report.Event{Kind: report.Done, Summary: &report.Summary{Hosts: map[string]report.Counts{
			"web1.a-rather-long-domain.example.com": {OK: 100, Changed: 100, Planned: 100, Waiting: 100, Failed: 100},
		}}})
		for line := range strings.Lines(ansi.Strip(out.String())) {
			if ansi.StringWidth(line) > columns || strings.ContainsAny(line, "\t\r") {
				t.Fatalf("%q does not fit", line)
			}
			if strings.HasPrefix(strings.TrimLeft(line, " \u2800"), "FORGED") && !strings.HasPrefix(line, hanging) {
				t.Fatalf("the host starts the line %q", line)
			}
		}
	})
}
