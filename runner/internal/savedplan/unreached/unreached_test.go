package unreached

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// Tasks and events have the form "HOST ID TITLE RESULT [provisional|handler]", separated by semicolons.
func TestMissed(t *testing.T) {
	const two = "a 1 one planned; a 2 two planned"
	for name, c := range map[string]struct{ plan, run, want string }{
		"all reached":               {two, "a 1 one changed; a 2 two ok", "[] []"},
		"one missed":                {two, "a 1 one changed", "[] [two]"},
		"skipped":                   {two, "a 1 one changed; a 2 two skipped", "[] [two]"},
		"reached by another host":   {two, "a 1 one changed; b 2 two changed", "[] [two]"},
		"a namesake":                {"a 1 one planned; a 2 one planned", "a 1 one changed", "[] [one]"},
		"two steps":                 {two + "; a 2 two planned", "a 1 one changed", "[] [two]"},
		"another title":             {two, "a 1 one changed; a 2 other changed", "[] []"},
		"a handler in another pass": {two, "a 1 one changed; a 3 two changed handler", "[] []"},
		"only ok or waiting":        {"a 1 one planned; a 2 two ok; a 3 three waiting", "a 1 one changed", "[] []"},
		"after waiting":             {"a 1 one waiting; a 2 two planned", "a 1 one ok", "[two] []"},
		"before waiting":            {"a 1 one planned; a 2 two waiting", "a 2 two ok", "[] [one]"},
		"provisional":               {two + " provisional", "a 1 one changed", "[two] []"},
		"provisional elsewhere":     {"a 1 one ok provisional; b 2 two planned", "a 1 one ok", "[] [two]"},
		"after a rescued failure":   {two, "a 1 one rescued", "[two] []"},
		"before a rescued failure":  {two, "a 2 two rescued", "[] [one]"},
	} {
		var tasks []plan.Task
		for text := range strings.SplitSeq(c.plan, ";") {
			f := strings.Fields(text)
			tasks = append(tasks, plan.Task{Host: f[0], ID: f[1], Task: f[2], Result: report.Result(f[3]), Provisional: len(f) > 4})
		}
		tracker := New(tasks)
		for text := range strings.SplitSeq(c.run, ";") {
			f := append(strings.Fields(text), "task")
			tracker.Report(report.Event{Kind: report.Task, Host: f[0], ID: f[1], Task: f[2], Result: report.Result(f[3]), Type: report.Type(f[4])})
		}
		explained, unexplained := tracker.Missed()
		if got := fmt.Sprint(titles(explained), titles(unexplained)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func titles(tasks []plan.Task) (all []string) {
	for _, t := range tasks {
		all = append(all, t.Task)
	}
	return all
}
