package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// summary says in a few words what the task changed, would change or found.
func (r *Reporter) summary(e report.Event) string {
	if e.Result == report.Failed { // see [Reporter.explanations]
		return ""
	}
	var words []string
	for i, s := range e.Steps {
		told := i > 0 && repeats(s, e.Steps[i-1])
		if text, _ := describe(e, s); e.Result != report.Rescued && !told {
			words = append(words, text)
		}
	}
	if e.Found != "" {
		words = append(words, e.Found)
	}
	if e.Err != nil {
		words = append(words, cause(e))
	}
	text := strings.Join(words, ", ")
	if e.Bridged {
		text += " (bridged)"
	}
	if e.Ran {
		text += " (ran)"
	}
	if e.Tries > 1 {
		text += fmt.Sprintf(" (%d tries)", e.Tries)
	}
	if took := e.Took.Round(time.Millisecond); r.options.Verbose && took > 0 {
		text += fmt.Sprintf(" (%s)", took)
	}
	return strings.TrimSpace(cleanLine(text))
}

// repeats reports whether a step only has the attributes of a new file, which the summary of
// the step before it includes.
func repeats(s, before report.Step) bool {
	field := s.Field[strings.LastIndexByte(s.Field, ' ')+1:] // in a tree, it follows the file's name
	return (field == "mode" || field == "attributes") && s.Was == "none" && strings.Contains(before.Summary.Done, "mode ")
}

// longest is the longest value, in bytes, that a summary includes.
const longest = 32

// absent and present are the values that [tasks.Step] documents.
const (
	absent  = "absent"
	present = "present"
)

// describe puts a step into words, and reports whether a diff would add nothing.
func describe(e report.Event, s report.Step) (text string, complete bool) {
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
			return action + " (" + plural(strings.Count(strings.TrimSuffix(s.Want, "\n"), "\n")+1, "line") + ")", false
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
	if e.Result == report.Changed || e.Result == report.OK && (e.Took > 0 || endsUpdate(e)) {
		return done
	}
	return planned
}

func plural(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

func value(s string) string {
	if s == "" {
		return "(empty)"
	}
	return cleanLine(s)
}
