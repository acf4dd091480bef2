package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
)

// summary says in a few words what the task changed, would change or found.
func (r *Reporter) summary(e report.Event) string {
	var words []string
	for _, s := range e.Steps {
		text, _ := describe(e, s)
		words = append(words, text)
	}
	if e.Found != "" {
		words = append(words, e.Found)
	}
	if e.Err != nil {
		words = append(words, e.Err.Error())
	}
	text := strings.Join(words, ", ")
	if e.Tries > 1 {
		text += fmt.Sprintf(" (%d tries)", e.Tries)
	}
	if took := e.Took.Round(time.Millisecond); r.options.Verbose && took > 0 {
		text += fmt.Sprintf(" (%s)", took)
	}
	return strings.TrimSpace(cleanLine(text))
}

// longest is the longest value, in bytes, that a summary includes.
const longest = 32

// describe puts a step into words, and reports whether a diff would add nothing.
func describe(e report.Event, s report.Step) (text string, complete bool) {
	if planned, done := s.Marker(); planned != "" {
		return tense(e, planned, done), true
	}
	if text := packages(e, s); text != "" {
		return text, strings.ReplaceAll(s.Was, " not-installed", " installed") == s.Want
	}
	object := " " + s.Field
	if s.Field == "content" || s.Field == "path" || strings.HasPrefix(e.Task, s.Field+" ") {
		object = "" // the task's name says what it is
	}
	switch {
	case s.Was == s.Want: // the task has masked a secret
	case s.Field == "command" && (s.Was == "due" || strings.HasSuffix(s.Was, " is absent") || strings.HasSuffix(s.Want, " is absent")):
		return tense(e, "would run", "ran"), s.Was == "due"
	case s.Field == "condition" && s.Want == "holds":
		return tense(e, "would wait", "condition met"), true
	case s.Field == "commit" && s.Was == "absent":
		return tense(e, "would clone", "cloned"), false
	case s.Field == "content" && strings.HasPrefix(s.Was, "link to ") && !strings.Contains(s.Was, "\n"):
		return tense(e, "would replace ", "replaced ") + s.Was, false
	case s.Was == "directory with content" && s.Want == "absent":
		return tense(e, "would remove", "removed") + " recursively", false
	case s.Want == "absent":
		return tense(e, "would remove", "removed") + object, s.Was == "present"
	case s.Was == "absent":
		text = tense(e, "would create", "created") + object
		if strings.Contains(s.Want, "\n") {
			return text + " (" + plural(strings.Count(strings.TrimSuffix(s.Want, "\n"), "\n")+1, "line") + ")", false
		}
		if detail, ok := strings.CutPrefix(s.Want, "present, "); ok && len(detail) <= longest {
			return text + " (" + detail + ")", true
		}
		return text, s.Want == "present"
	case strings.Contains(s.Was, "\n") || strings.Contains(s.Want, "\n"):
		added, removed := count(s.Diff())
		return fmt.Sprintf("%s +%d -%d", s.Field, added, removed), false
	case len(s.Was) <= longest && len(s.Want) <= longest:
		return s.Field + ": " + value(s.Was) + " -> " + value(s.Want), true
	}
	return tense(e, "would update ", "updated ") + s.Field, false
}

// packages describes a step that only installs and removes packages, or returns "".
func packages(e report.Event, s report.Step) string {
	if s.Field != "packages" {
		return ""
	}
	var installed, removed, words []string
	for _, line := range lines(s.Want) {
		switch name, state, _ := strings.Cut(line, " "); state {
		case "installed":
			installed = append(installed, name)
		case "not-installed":
			removed = append(removed, name)
		default:
			return ""
		}
	}
	add := func(verb string, names []string) {
		if list := strings.Join(names, " "); e.Task == "packages "+list {
			words = append(words, verb)
		} else if list != "" {
			words = append(words, verb+" "+list)
		}
	}
	add(tense(e, "would install", "installed"), installed)
	add(tense(e, "would remove", "removed"), removed)
	return strings.Join(words, ", ")
}

func tense(e report.Event, planned, done string) string {
	if e.Result == report.Changed {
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
