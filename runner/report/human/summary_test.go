package human_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// largeTree would create that many directories, and then remove one.
func largeTree(host string, created int, last string) report.Event {
	return with(task("web", host, "tree /srv", report.Planned), func(e *report.Event) {
		for i := range created - 1 {
			e.Steps = append(e.Steps, report.Step{Field: fmt.Sprint("new", i), Was: "absent", Want: "present"})
		}
		e.Steps = append(e.Steps, report.Step{Field: last, Was: "absent", Want: "present"}, report.Step{Field: "old", Was: "present", Want: "absent"})
	})
}

func TestManyChangesOfATaskAreListed(t *testing.T) {
	for name, c := range map[string]struct {
		options      human.Options
		events       []report.Event
		lines        int
		has, hasNone string
	}{
		"few share its line": {events: []report.Event{largeTree("a", 9, "last")}, lines: 2, has: "would create last, would remove old\n"},
		"more are below it":  {events: []report.Event{largeTree("a", 50, "last")}, lines: 53, has: "tree /srv  51 differences\n", hasNone: "-v"},
		"only new ones are left out": {
			events: []report.Event{largeTree("a", 1000, "last")}, lines: 54,
			has: "- would create new49\n           - would remove old\n           - and 950 more that are new; -v lists them\n",
		},
		"unless it is verbose": {options: human.Options{Verbose: true}, events: []report.Event{largeTree("a", 60, "last")}, lines: 63, has: "last"},
		"or has diffs":         {options: human.Options{Diff: true}, events: []report.Event{largeTree("a", 60, "last")}, lines: 63, has: "last"},
		"hosts that differ there are not folded": {
			events: []report.Event{largeTree("a", 60, "one"), largeTree("b", 60, "another")}, lines: 107, has: "planned  b  tree",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var b strings.Builder
			c.options.Hosts = []string{"a", "b"}
			r := human.New(&b, c.options)
			for _, e := range c.events {
				r.Report(e)
			}
			r.Close()
			got := b.String()
			if strings.Count(got, "\n") != c.lines || !strings.Contains(got, c.has) || c.hasNone != "" && strings.Contains(got, c.hasNone) {
				t.Errorf("want %d lines with %q, and without %q:\n%s", c.lines, c.has, c.hasNone, got)
			}
		})
	}
}
