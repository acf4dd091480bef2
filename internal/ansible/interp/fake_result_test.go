package interp_test

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
)

// result is all that the interpreter has told its drivers in one run.
type result struct {
	Warnings []string

	events   []report.Event    // one for each verdict
	verdicts []program.Verdict // in the same order
	skips    []program.Verdict
	steps    []sentStep
	declared []*program.Step // whose effects a check has declared
	pauses   []time.Duration
	chains   int            // the round trips in which host a would have made its changes
	expired  int            // how often all observations were dropped
	logins   int            // how often a host was told to connect again
	waits    map[string]int // how often each host has waited
	secrets  *secret.Set
	leftover bool // no handler has claimed a record
}

// sentStep is a step, and the shell that it was sent to.
type sentStep struct {
	*program.Step
	host    string
	shell   inventory.Connection
	changes bool
}

// results returns the tasks of host a that were not skipped, each as TITLE=RESULT.
func (r result) results() string { return r.resultsOf("a") }

func (r result) resultsOf(host string) string {
	var all []string
	for _, e := range r.events {
		if e.Host == host {
			all = append(all, e.Task+"="+string(e.Result))
		}
	}
	return strings.Join(all, " ")
}

// order returns the tasks of all hosts as they were reported, each as HOST:TITLE.
func (r result) order() string {
	var all []string
	for _, e := range r.events {
		all = append(all, e.Host+":"+e.Task)
	}
	return strings.Join(all, " ")
}

// said returns the messages of a host's tasks, such as those of debug.
func (r result) said(host string) string {
	var all []string
	for _, e := range r.events {
		if e.Host == host && e.Found != "" {
			all = append(all, e.Found)
		}
	}
	return strings.Join(all, "; ")
}

// Drift is the verdict of a check.
func (r result) Drift() report.Drift {
	isPlanned := func(e report.Event) bool { return e.Result == report.Planned }
	isOpen := func(v program.Verdict) bool { return v.Waits != nil || v.Unchecked != "" && !v.Harmless }
	switch {
	case slices.ContainsFunc(r.events, isPlanned):
		return report.Drifted
	case r.leftover || slices.ContainsFunc(r.verdicts, isOpen):
		return report.DriftUnknown
	}
	return report.InSync
}

// verdict returns the first one of the last run whose title starts with a text. It may be that of a skip.
func (l *lab) verdict(title string) program.Verdict {
	l.Helper()
	all := slices.Concat(l.verdicts, l.skips)
	i := slices.IndexFunc(all, func(v program.Verdict) bool { return strings.HasPrefix(v.Title, title) })
	if i < 0 {
		l.Fatalf("no task %q in: %s", title, l.order())
	}
	return all[i]
}

// step is like verdict, for the steps.
func (l *lab) step(title string) sentStep {
	l.Helper()
	i := slices.IndexFunc(l.steps, func(s sentStep) bool { return strings.HasPrefix(s.Title, title) })
	if i < 0 {
		l.Fatalf("no step %q in: %s", title, l.order())
	}
	return l.steps[i]
}

// namesOf returns the sorted names of the flags that are set.
func namesOf(flags map[string]bool) string {
	names := slices.Sorted(maps.Keys(flags))
	return strings.Join(slices.DeleteFunc(names, func(name string) bool { return !flags[name] }), " ")
}
