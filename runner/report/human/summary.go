package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/describe"
	"github.com/hrun-dev/hrun/runner/report"
)

// summary says in a few words what the task changed, would change or found.
func (r *Reporter) summary(e report.Event) string {
	if e.Result == report.Failed { // see [Reporter.explanations]
		return ""
	}
	words := describe.Changes(e)
	if e.Found != "" {
		words = append(words, e.Found)
	}
	if e.Err != nil {
		words = append(words, describe.Cause(e))
	}
	if left := describe.Leftover(e); left != "" {
		words = append(words, left)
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
	return strings.TrimSpace(describe.Line(text))
}
