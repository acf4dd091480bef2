package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
)

// Exec prints a command's exit status, or why it was stopped, and then its standard
// output and standard error. A bar before each line sets the host's text apart from hrun's.
func (r *Reporter) Exec(_ time.Time, e report.Exec) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var b strings.Builder
	if e.Err != nil {
		b.WriteString(r.failure(report.Event{Host: e.Host, Result: report.Failed, Err: e.Err, Hint: e.Hint}))
	} else {
		b.WriteString(r.status(e))
	}
	for _, line := range lines(e.Stdout) {
		b.WriteString(r.quoted("  ", r.styles.plain, line))
	}
	for _, line := range lines(e.Stderr) {
		b.WriteString(r.quoted("  ", r.styles.removed, line))
	}
	r.print(b.String())
}

func (r *Reporter) status(e report.Exec) string {
	style := r.styles.good
	if e.Status != 0 {
		style = r.styles.bad
	}
	s := r.styles.strong.Render(pad(cleanLine(e.Host), r.width)) + "  " + style.Render(fmt.Sprintf("rc=%d", e.Status))
	if r.options.Verbose {
		s += "  " + r.styles.quiet.Render("("+e.Took.Round(time.Millisecond).String()+")")
	}
	return s + "\n"
}
