package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// listsFiles reports whether a task changes too many files for one line, so that they are listed below it.
func listsFiles(e report.Event) bool { return !reporttext.IsFailure(e) && reporttext.Files(e) > 2 }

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
	if listsFiles(e) {
		words = []string{reporttext.Plural(reporttext.Files(e), "file")}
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
