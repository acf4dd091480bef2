package accept

import (
	"fmt"
	"maps"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// Findings are the accepted findings of one check. Nil accepts none.
type Findings struct {
	inventory *inventory.Inventory
	entries   []*entry
	accepted  map[string]tally // by host
}

// tally counts the accepted tasks of a host by their result.
type tally map[string]int

// Before returns a reporter that marks the accepted findings, and passes all events on. Before the
// summary, it warns of those that have not occurred.
func (f *Findings) Before(out report.Reporter) report.Reporter {
	if f == nil {
		return out
	}
	return report.Func(func(e report.Event) {
		switch {
		case e.Kind == report.Task:
			e.Accepted = f.accept(e)
		case e.Kind == report.Done && e.Summary != nil:
			for _, text := range f.unused(*e.Summary) {
				out.Report(report.Event{Kind: report.Warning, Time: e.Time, Warning: text, WarningName: string(warning.UnusedAcceptance)})
			}
			e.Summary = f.counted(*e.Summary)
		}
		out.Report(e)
	})
}

// accept returns the reason why the task's result is accepted, or "".
func (f *Findings) accept(e report.Event) (reason string) {
	result := findingOf(e)
	for _, entry := range f.entries {
		if entry.accepts(result) && entry.covers(e.Host) && entry.names(e) {
			entry.occurred = true
			reason = entry.reason
		}
	}
	if reason == "" || e.Continued { // the parts of a task count as one
		return reason
	}
	if f.accepted[e.Host] == nil {
		f.accepted[e.Host] = tally{}
	}
	f.accepted[e.Host][result]++
	return reason
}

// findingOf returns the result by which a task keeps its host from being in sync, or "".
func findingOf(e report.Event) string {
	switch {
	case e.Result == report.Planned:
		return planned
	case e.Result == report.Waiting:
		return waiting
	case e.Unchecked && !e.Harmless:
		return unchecked
	}
	return ""
}

// accepts does not tell waiting from unchecked, since a task that a check leaves out is waiting in a plan.
func (e *entry) accepts(result string) bool {
	return result != "" && (result == planned) == (e.result == planned)
}

func (e *entry) names(task report.Event) bool {
	return e.name.MatchString(task.Title()) || e.name.MatchString(task.Task)
}

func (e *entry) covers(host string) bool { return e.hosts == nil || e.hosts[host] }

// unused returns a warning for each finding that has not occurred on the hosts of the check. A check that
// has failed may not have come that far.
func (f *Findings) unused(s report.Summary) (warnings []string) {
	if s.Failed || s.Interrupted || warning.Accepted(warning.UnusedAcceptance, f.inventory.Hosts()...) {
		return nil
	}
	for _, entry := range f.entries {
		checked := false
		for host, counts := range s.Hosts {
			checked = checked || entry.covers(host) && !counts.Unreachable
		}
		if checked && !entry.occurred {
			warnings = append(warnings, fmt.Sprintf("%s: this check did not find %q %s; if that is fixed, remove the entry", entry.place, entry.task, entry.result))
		}
	}
	return warnings
}

// counted returns the summary with the numbers of accepted findings.
func (f *Findings) counted(s report.Summary) *report.Summary {
	s.Hosts = maps.Clone(s.Hosts)
	for host, counts := range s.Hosts {
		accepted := f.accepted[host]
		counts.Accepted = accepted[planned] + accepted[waiting] + accepted[unchecked]
		s.Hosts[host] = counts
	}
	return &s
}

// Without returns the result of the check without the accepted findings, for its exit code.
func (f *Findings) Without(result runner.Result) runner.Result {
	if f == nil {
		return result
	}
	result.Hosts = maps.Clone(result.Hosts)
	for name, h := range result.Hosts {
		accepted := f.accepted[name]
		h.Planned -= accepted[planned]
		h.Waiting -= accepted[waiting]
		h.Unchecked -= accepted[unchecked]
		result.Hosts[name] = h
	}
	return result
}
