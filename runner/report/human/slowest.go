package human

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// slowest returns the rankings of a summary that has them.
func (r *Reporter) slowest(s *report.Summary) string {
	if s == nil || s.Slowest == nil || len(s.Hosts) == 0 {
		return ""
	}
	var blocks []string
	for _, ranking := range reporttext.Rankings(s.Slowest) {
		text := r.paragraph("", "", r.styles.strong, ranking.Title)
		for _, row := range ranking.Rows {
			head := fmt.Sprintf("%*s  ", len(hanging)-2, row.Time)
			text += r.paragraph(head, hanging, r.styles.plain, row.Name+" ("+row.Where+")")
		}
		blocks = append(blocks, text)
	}
	if blocks == nil {
		return r.paragraph("", "", r.styles.quiet, "No task took a noticeable time.")
	}
	return strings.Join(blocks, "\n")
}
