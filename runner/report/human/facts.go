package human

import (
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// Facts prints a host's facts, with a line for each fact or list item. A bar before
// each value sets the host's text apart from hrun's.
func (r *Reporter) Facts(_ time.Time, f report.Facts) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var b strings.Builder
	b.WriteString(r.styles.strong.Render(reporttext.Line(f.Host)) + "\n")
	column := 0
	for _, fact := range f.Facts {
		column = max(column, width(fact.Name))
	}
	margin := func(name, bar string) string { return "  " + r.styles.quiet.Render(pad(name, column)+" "+bar) + " " }
	for _, fact := range f.Facts {
		name := reporttext.Line(fact.Name)
		for _, item := range itemsOf(fact.Value) {
			b.WriteString(r.paragraph(margin(name, "|"), margin("", ":"), r.styles.plain, reporttext.Line(item)))
			name = ""
		}
	}
	r.print(b.String())
}
