package checktest_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// property is a promise of check mode.
type property string

const (
	changesNothing property = "check changes nothing"
	failsAsApply   property = "check fails only where apply does"
	okHolds        property = "what is ok does not change"
	plannedHolds   property = "what is planned changes"
	listsAll       property = "what changes was listed"
	planApplies    property = "a saved plan applies to its end"
	planEqual      property = "a saved plan leaves what apply leaves"
	stateIsKnown   property = "the state of files does not wait"
	stateIsCertain property = "the state of files is not provisional"
	namesCause     property = "what waits names an earlier task"
)

// violations says, for each property that does not hold, how it is broken.
type violations map[property][]string

func (v violations) add(p property, format string, args ...any) {
	v[p] = append(v[p], fmt.Sprintf(format, args...))
}

func judge(s scenario, tr trial) violations {
	v := violations{}
	for _, line := range difference(tr.before, tr.check.state) {
		v.add(changesNothing, "%s", line)
	}
	v.compareResults(s, tr.check, tr.apply)
	v.inspectWaits(s, tr.check.tasks)
	switch {
	case tr.saved == nil:
	case tr.saved.err != nil:
		v.add(planApplies, "%v", tr.saved.err)
	default:
		for _, line := range difference(tr.apply.state, tr.saved.state) {
			v.add(planEqual, "%s", line)
		}
	}
	return v
}

func (v violations) compareResults(s scenario, check, apply run) {
	if check.err != nil && apply.err == nil {
		v.add(failsAsApply, "%v", check.err)
	}
	for _, part := range check.tasks {
		said, _ := find(check.tasks, part)
		did, reached := find(apply.tasks, said)
		switch {
		case failed(said) && (did.Result == report.OK || did.Result == report.Changed):
			v.add(failsAsApply, "%s, but apply: %s", show(said), did.Result)
		case s.unmodeled && said.Provisional:
		case said.Result == report.OK && did.Result == report.Changed:
			v.add(okHolds, "%s", show(said))
		case said.Result == report.Planned && did.Result == report.OK:
			v.add(plannedHolds, "%s", show(said))
		case said.Result == report.Planned && !reached && !slices.ContainsFunc(apply.tasks, failed):
			v.add(plannedHolds, "%s, but apply leaves it out", show(said))
		}
	}
	for _, did := range apply.tasks {
		said, listed := find(check.tasks, did)
		listed = listed && said.Result != report.Skipped
		allows := func(e report.Event) bool { return covers(e, did) || s.unmodeled && e.Provisional && e.Host == did.Host }
		if did.Result == report.Changed && !listed && !slices.ContainsFunc(check.tasks, allows) {
			v.add(listsAll, "%s", show(did))
		}
	}
}

func (v violations) inspectWaits(s scenario, check []report.Event) {
	for i, e := range check {
		// A recipe's rescue that is not expected to run is always provisional.
		if s.stateOnly && e.Provisional && e.Found == "" && !slices.ContainsFunc(check, failed) {
			v.add(stateIsCertain, "%s", show(e))
		}
		if e.Result != report.Waiting {
			continue
		}
		if s.stateOnly && !slices.ContainsFunc(check[:i], failed) {
			v.add(stateIsKnown, "%s", show(e))
		}
		// Hosts report side by side, so the order of events only tells for one host.
		earlier := slices.Concat(check[:i], slices.DeleteFunc(slices.Clone(check[i:]), func(o report.Event) bool {
			return o.Host == e.Host || o.Stage != e.Stage
		}))
		for _, name := range s.rescuersBefore(e.Task) { // check reports the rescue of a playbook as a whole
			earlier = append(earlier, report.Event{Task: name})
		}
		if !slices.ContainsFunc(earlier, func(o report.Event) bool { return names(e.Err, o) }) {
			v.add(namesCause, "%s", show(e))
		}
	}
}

// find returns the event for the same task as e. If the task has several parts, such as a reload and
// a start, it is the one that matters most.
func find(events []report.Event, e report.Event) (report.Event, bool) {
	parts := slices.DeleteFunc(slices.Clone(events), func(o report.Event) bool {
		return o.Host != e.Host || o.Stage != e.Stage || o.ID != e.ID
	})
	if len(parts) == 0 {
		return report.Event{}, false
	}
	rank := []report.Result{report.OK, report.Waiting, report.Rescued, report.Failed, report.Planned, report.Changed}
	return slices.MaxFunc(parts, func(a, b report.Event) int { return slices.Index(rank, a.Result) - slices.Index(rank, b.Result) }), true
}

// covers reports whether a task is waiting, and another is below it or one of its items.
func covers(waiting, e report.Event) bool {
	return waiting.Result == report.Waiting && waiting.Host == e.Host && waiting.Stage == e.Stage &&
		(strings.HasPrefix(e.ID, waiting.ID+".") || strings.HasPrefix(e.ID, waiting.ID+"["))
}

// names reports whether a reason has the title of a task, with or without its item or its delegate.
func names(reason error, e report.Event) bool {
	title, _, _ := strings.Cut(e.Title(), " (item=")
	if strings.HasPrefix(title, "-> ") {
		_, title, _ = strings.Cut(title, ": ")
	}
	return reason != nil && strings.Contains(reason.Error(), title)
}

func failed(e report.Event) bool { return e.Result == report.Failed || e.Result == report.Rescued }

func show(e report.Event) string {
	line := fmt.Sprintf("%s %s: %s", e.Host, e.Title(), e.Result)
	if e.Provisional {
		line += " (provisional)"
	}
	if e.Err != nil {
		line += ": " + e.Err.Error()
	}
	return line
}

// difference returns the lines that only one of two states has.
func difference(want, got []string) (lines []string) {
	only := func(sign string, in, other []string) {
		for _, line := range in {
			if !slices.Contains(other, line) {
				lines = append(lines, sign+strings.TrimSpace(line))
			}
		}
	}
	only("- ", want, got)
	only("+ ", got, want)
	return lines
}
