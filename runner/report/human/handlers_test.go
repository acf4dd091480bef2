package human_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

func waitsFor(stage, host, name, source string) report.Event {
	e := task(stage, host, name, report.Waiting)
	e.Took = 0
	e.Err = errors.New("it depends on the result of " + source)
	return e
}

func asHandler(e report.Event) report.Event {
	e.Type = report.TypeHandler
	return e
}

func printedFor(o human.Options, events ...report.Event) string {
	var b strings.Builder
	o.Whole = true
	r := human.New(&b, o)
	for _, e := range events {
		r.Report(e)
	}
	r.Report(report.Event{Kind: report.Done, Time: at, Summary: &report.Summary{Check: true}})
	r.Close()
	return b.String()
}

func TestHandlerThatMayRunIsListedOnce(t *testing.T) {
	events := []report.Event{
		waitsFor("web", "a", "tasks after one", "one"),
		asHandler(waitsFor("web", "a", "handler restart db (flushed early)", "one")),
		waitsFor("web", "a", "tasks after two", "two"),
		asHandler(waitsFor("web", "a", "handler restart db (flushed early, 2)", "two")),
		waitsFor("web", "a", "handler restart db (flushed early, 3)", "two"), // a saved plan has no types
		with(asHandler(task("web", "a", "handler restart db", report.OK)), func(e *report.Event) { e.Provisional = true }),
		asHandler(waitsFor("web", "b", "handler restart db", "two")),
		asHandler(waitsFor("more", "a", "handler restart db (flushed early)", "three")),
		asHandler(task("more", "a", "handler restart db", report.Planned)),
	}
	const want = `web
  waiting  a  tasks after one  it depends on the result of one
  waiting  a  handler restart db  runs only if notified; it depends on the result of one
  waiting  a  tasks after two  it depends on the result of two
  waiting  b  handler restart db  runs only if notified; it depends on the result of two
more
  waiting  a  handler restart db  runs only if notified; it depends on the result of three
  planned  a  handler restart db

Not all effects of these changes are known, such as what a package or a service does. Later tasks may do more than shown, even in a saved plan.
A handler that may run at several points of a stage is listed only at the first; -v shows all.
`
	if diff := cmp.Diff(want, printedFor(human.Options{}, events...)); diff != "" {
		t.Error(diff)
	}
	verbose := printedFor(human.Options{Verbose: true}, events...)
	if strings.Count(verbose, "runs only if notified") != 5 || strings.Contains(verbose, "-v shows") {
		t.Errorf("with -v:\n%s", verbose)
	}
}

func TestHandlerThatWaitsForAnotherReasonIsAlwaysListed(t *testing.T) {
	for name, change := range map[string]func(*report.Event){
		"it is pending":        func(e *report.Event) { e.Err = errors.New("it depends on the earlier change of unit") },
		"it is in a playbook":  func(e *report.Event) { e.Playbook = true },
		"it only has the name": func(e *report.Event) { e.Type = report.TypeTask },
	} {
		e := with(asHandler(waitsFor("web", "a", "handler restart db", "one")), change)
		got := printedFor(human.Options{}, e, e)
		if strings.Count(got, "handler restart db") != 2 || strings.Contains(got, "notified") {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}
