package human

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// remarks returns what a reader must know about a run, besides its results.
func (r *Reporter) remarks(s *report.Summary) (text string) {
	for _, line := range reporttext.Rollbacks(s) {
		text += r.paragraph("", "  ", r.styles.plain, line)
	}
	for _, note := range r.notes.Remarks(s) {
		text += r.paragraph("", "  ", r.styles.quiet, note)
	}
	if r.handlers.omitted {
		text += r.paragraph("", "  ", r.styles.quiet, "A handler that may run at several points of a stage is listed only at the first; -v shows all.")
	}
	if titles := r.unlisted.String(); titles != "" {
		text += r.paragraph("", "  ", r.styles.quiet, "In sync now, but provisional: "+titles)
	}
	return text
}

// unlisted are the provisional tasks that have no line of their own, because they are in sync.
type unlisted struct {
	titles []string
	seen   map[string]bool
}

func (u *unlisted) add(title string) {
	if u.seen == nil {
		u.seen = map[string]bool{}
	}
	if !u.seen[title] {
		u.seen[title] = true
		u.titles = append(u.titles, title)
	}
}

// String names the first of the tasks, and counts the others.
func (u *unlisted) String() string {
	const most = 8
	text := reporttext.Line(strings.Join(u.titles[:min(most, len(u.titles))], "; "))
	if more := len(u.titles) - most; more > 0 {
		text += fmt.Sprintf("; and %d more, which -v shows", more)
	}
	return text
}

// conclusion returns the last line of a run: its verdict, and its size.
func (r *Reporter) conclusion(s *report.Summary) string {
	v := reporttext.VerdictOf(s)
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
