package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// listsFiles reports whether a task changes too many files for one line, so that they are listed below it.
func listsFiles(e report.Event) bool { return !reporttext.IsFailure(e) && reporttext.Files(e) > 2 }

// maxWords is how many changes one line has at most. A tree may have thousands.
const maxWords = 10

// listsChanges reports whether a task's changes are listed below its line.
func listsChanges(e report.Event) bool {
	return listsFiles(e) || len(e.Steps) > maxWords && len(reporttext.Changes(e)) > maxWords
}

// maxCreated is how many of the things that a task creates are listed, unless the output is verbose or has diffs.
const maxCreated = 50

// listed returns the lines below a task for which [listsChanges] holds. It never leaves out a change of
// something that exists.
func (r *Reporter) listed(e report.Event) (lines []string) {
	listsAll := r.options.Verbose || r.options.Diff
	created := 0
	for _, s := range reporttext.WordedSteps(e) {
		isNew := tasks.Step{Op: s.Op, Was: s.Was, Want: s.Want}.Operation() == tasks.Create
		if isNew {
			created++
		}
		if !isNew || created <= maxCreated || listsAll {
			text, _ := reporttext.Step(e, s)
			lines = append(lines, text)
		}
	}
	if created > maxCreated && !listsAll {
		lines = append(lines, fmt.Sprintf("and %d more that are new; -v lists them", created-maxCreated))
	}
	return lines
}

// summary says in a few words what the task changed, would change or found.
func (r *Reporter) summary(e report.Event) string {
	if e.Result == report.Failed { // see [Reporter.explanations]
		return ""
	}
	if e.Kind == report.Skip {
		reason, _ := reporttext.WhySkipped(e)
		return reason
	}
	words := reporttext.Changes(e)
	switch {
	case listsFiles(e):
		words = []string{reporttext.Plural(reporttext.Files(e), "file")}
	case listsChanges(e):
		words = []string{reporttext.Plural(len(words), "difference")}
	}
	if e.Found != "" && e.YAML == "" {
		words = append(words, e.Found)
	}
	if e.Err != nil {
		words = append(words, reporttext.Cause(e))
	}
	if left := reporttext.Leftover(e); left != "" {
		words = append(words, left)
	}
	if e.Edits != nil {
		words = append(words, reporttext.Edits(e.Edits))
	}
	text := strings.Join(words, ", ")
	if e.Bridged {
		text += " (bridged)"
	}
	if e.Ran {
		text += " (ran)"
	}
	if reporttext.IsProvisional(e) {
		text += " (provisional)"
	}
	if e.Accepted != "" {
		text += " (accepted: " + e.Accepted + ")"
	}
	if e.Tries > 1 {
		text += fmt.Sprintf(" (%d tries)", e.Tries)
	}
	if took := e.Took.Round(time.Millisecond); r.options.Verbose && took > 0 {
		text += fmt.Sprintf(" (%s)", took)
	}
	return strings.TrimSpace(reporttext.Line(text))
}
