package human

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// notes is what a reader must know about a check, besides its results.
type notes struct {
	ran []string // the distinct titles of the commands that it has run
}

func (n *notes) add(e report.Event) {
	if e.Ran && !slices.Contains(n.ran, e.Title()) {
		n.ran = append(n.ran, e.Title())
	}
}

// remarks returns the notes, a paragraph for each.
func (r *Reporter) remarks() string {
	if len(r.notes.ran) == 0 {
		return ""
	}
	text := "The check ran " + plural(len(r.notes.ran), "command") + ": " + strings.Join(r.notes.ran, "; ")
	return r.paragraph("", "  ", r.styles.quiet, cleanLine(text))
}
