package callback

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// Slowest prints the rankings after the recap, unless the output is one document. S may be nil.
func (r *Run) Slowest(s *report.Slowest) {
	if r.options.JSON {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, ranking := range reporttext.Rankings(s) {
		text := ranking.Title
		for _, row := range ranking.Rows {
			text += fmt.Sprintf("\n%11s  %s (%s)", row.Time, row.Name, row.Where)
		}
		r.screen.print(plain, text+"\n")
	}
}
