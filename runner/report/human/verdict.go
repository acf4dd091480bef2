package human

import (
	"github.com/hrun-dev/hrun/internal/describe"
	"github.com/hrun-dev/hrun/runner/report"
)

// remarks returns what a reader must know about a check, besides its results.
func (r *Reporter) remarks(s *report.Summary) (text string) {
	for _, note := range r.notes.Remarks(s) {
		text += r.paragraph("", "  ", r.styles.quiet, note)
	}
	return text
}

// conclusion returns the last line of a run: its verdict, and its size.
func (r *Reporter) conclusion(s *report.Summary) string {
	v := describe.VerdictOf(s)
	if v.Size == "" {
		return ""
	}
	style, text := r.worst(v.Total), v.Text+"."
	if v.Broken {
		style = r.styles.bad
	}
	if width(text+" "+v.Size) > room(r.columns(), "") {
		return r.paragraph("", "", style, text) + r.paragraph("", "", r.styles.plain, v.Size)
	}
	return style.Render(text) + " " + v.Size + "\n"
}
