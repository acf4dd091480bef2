package reporttext

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// Changes puts the steps of a task into words. One that has failed has none: it neither would
// make the change nor has made it.
func Changes(e report.Event) (words []string) {
	for _, s := range WordedSteps(e) {
		text, _ := Step(e, s)
		words = append(words, text)
	}
	return words
}

// WordedSteps returns the steps that [Changes] has words for.
func WordedSteps(e report.Event) (steps []report.Step) {
	for i, s := range e.Steps {
		if !IsFailure(e) && (i == 0 || !repeats(s, e.Steps[i-1])) {
			steps = append(steps, s)
		}
	}
	return steps
}

// repeats reports whether a step only has the attributes of a new file, which the summary of
// the step before it includes.
func repeats(s, before report.Step) bool {
	field := s.Field[strings.LastIndexByte(s.Field, ' ')+1:] // in a tree, it follows the file's name
	isNew := s.Was == "none" || s.Op == tasks.Create         // the history may lack the values
	return (field == "mode" || field == "attributes") && isNew && strings.Contains(before.Summary.Done, "mode ")
}

// longest is the longest value, in bytes, that a summary includes.
const longest = 32

// absent and present are the values that [tasks.Step] documents.
const (
	absent  = "absent"
	present = "present"
)

// Step puts a step into words, such as "content +2 -1", and reports whether a diff would add nothing.
func Step(e report.Event, s report.Step) (text string, complete bool) {
	if planned, done := marker(e, s); planned != "" {
		return tense(e, planned, done), true
	}
	if own := tense(e, s.Summary.Planned, s.Summary.Done); own != "" {
		_, subject, _ := strings.Cut(e.Task, " ") // the line already has it
		return strings.TrimSuffix(own, " "+subject), s.Summary.Complete
	}
	op := tasks.Step{Op: s.Op, Was: s.Was, Want: s.Want}.Operation()
	action := verb(e, op)
	if s.Field != "content" && s.Field != "path" && !strings.HasPrefix(e.Task, s.Field+" ") {
		action += " " + s.Field // otherwise the task's name says what it is
	}
	switch {
	case op == tasks.Run:
		return action, false
	case s.Was == s.Want: // the task has masked a secret
	case op == tasks.Remove && s.Want == absent:
		return action, s.Was == present
	case op == tasks.Create && s.Was == absent:
		if strings.Contains(s.Want, "\n") {
			return action + " (" + Plural(strings.Count(strings.TrimSuffix(s.Want, "\n"), "\n")+1, "line") + ")", false
		}
		if detail, ok := strings.CutPrefix(s.Want, present+", "); ok && len(detail) <= longest {
			return action + " (" + detail + ")", true
		}
		return action, s.Want == present
	case strings.Contains(s.Was, "\n") || strings.Contains(s.Want, "\n"):
		added, removed := count(s.Diff())
		return fmt.Sprintf("%s +%d -%d", s.Field, added, removed), false
	case len(s.Was) <= longest && len(s.Want) <= longest:
		return s.Field + ": " + value(s.Was) + " -> " + value(s.Want), true
	}
	return verb(e, op) + " " + s.Field, false
}

// IsComplete reports whether the words for a step leave nothing to a diff.
func IsComplete(e report.Event, s report.Step) bool {
	e.Result = report.Planned // a failure shows every diff
	return Diff(e, s) == nil && !strings.Contains(s.Was, "\n") && !strings.Contains(s.Want, "\n")
}

// marker is [report.Step.Marker], unless the step is a task's and only looks like one.
func marker(e report.Event, s report.Step) (planned, done string) {
	if e.Type == report.TypeTask {
		return "", ""
	}
	return s.Marker()
}

func verb(e report.Event, op tasks.Op) string {
	switch op {
	case tasks.Create:
		return tense(e, "would create", "created")
	case tasks.Remove:
		return tense(e, "would remove", "removed")
	case tasks.Run:
		return tense(e, "would run", "ran")
	}
	return tense(e, "would update", "updated")
}

func tense(e report.Event, planned, done string) string {
	if e.Result == report.Changed || e.Result == report.OK && (e.Took > 0 || EndsUpdate(e)) {
		return done
	}
	return planned
}

// EndsUpdate reports whether the event ends a host's rolling update. Only its title can
// tell if it has no type.
func EndsUpdate(e report.Event) bool {
	return e.Type == report.TypeRollingUpdate || e.Type == "" && strings.HasPrefix(e.Title(), "rolling update ")
}

// Plural returns a count with its noun, such as "2 hosts".
func Plural(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

func value(s string) string {
	if s == "" {
		return "(empty)"
	}
	return Line(s)
}
