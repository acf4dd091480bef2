package reporttext

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// Notes are what a reader must know about a check, besides its results.
type Notes struct {
	ran  []string          // the titles of the commands that it has run, one for each task
	runs map[[4]string]int // how often each has run, by stage, title, place and host; without a host, the most on any

	commands, bridged bool // it has opaque tasks of these kinds
	provisional       bool // some tasks follow a change whose effects are not all known
	unrun             bool // it has left out a command that does not count as a change
}

// IsProvisional reports whether a task of a check has a result that an earlier change may alter. One that
// waits has no result yet.
func IsProvisional(e report.Event) bool {
	return e.Provisional && (e.Result == report.OK || e.Result == report.Planned || e.Result == report.Rescued)
}

// Add takes note of an event.
func (n *Notes) Add(e report.Event) {
	runs := func(s report.Step) bool { return s.Op == tasks.Run && s.Field == "command" }
	switch {
	case e.Ran:
		n.addRun(e)
	case e.Type == report.TypeTask && e.Result == report.OK && slices.ContainsFunc(e.Steps, runs):
		n.unrun = true
	}
	n.provisional = n.provisional || e.Provisional
	n.commands, n.bridged = n.commands || e.Opaque && !e.Bridged, n.bridged || e.Opaque && e.Bridged
}

// addRun counts a task once, on however many hosts it runs. Two tasks may have one name.
func (n *Notes) addRun(e report.Event) {
	if n.runs == nil {
		n.runs = map[[4]string]int{}
	}
	task, own := [4]string{e.Stage, e.Task, e.Place}, [4]string{e.Stage, e.Task, e.Place, e.Host}
	n.runs[own]++
	if n.runs[own] > n.runs[task] {
		n.runs[task], n.ran = n.runs[own], append(n.ran, e.Title())
	}
}

// Remarks returns a paragraph for each note. The summary may be nil.
func (n *Notes) Remarks(s *report.Summary) (all []string) {
	add := func(note string) { all = append(all, Line(note)) }
	if len(n.ran) > 0 {
		add("The check ran " + Plural(len(n.ran), "command") + ": " + strings.Join(n.ran, "; "))
	}
	var opaque []string
	if n.commands {
		opaque = append(opaque, "commands")
	}
	if n.bridged {
		opaque = append(opaque, "bridged modules")
	}
	if opaque != nil {
		what := strings.Join(opaque, " and ")
		add("What " + what + " will alter cannot be known. Tasks after them may do more than shown, even in a saved plan.")
	} else if n.provisional && s != nil && s.Check {
		add("Not all effects of these changes are known, such as what a package or a service does. Later tasks may do more than shown, even in a saved plan.")
	}
	if n.unrun && s != nil && inconclusive(s) {
		add(`Commands with "changed_when: false" were not run. If they only read, pass --check-commands to use their output.`)
	}
	return all
}

// inconclusive reports whether a check has found no change, but has tasks that are waiting or unchecked.
func inconclusive(s *report.Summary) bool {
	waiting := false
	for _, c := range s.Hosts {
		waiting = waiting || c.Waiting > 0 || c.Unchecked > c.Harmless
	}
	return waiting && s.Drift() == report.DriftUnknown
}
