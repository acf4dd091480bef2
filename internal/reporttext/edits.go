package reporttext

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// maxEdits is how many paths [Edits] names.
const maxEdits = 3

// Edits says which paths of a task someone has edited on the host, or returns "" for none.
func Edits(edits []report.Edit) string {
	var words []string
	for _, e := range edits[:min(len(edits), maxEdits)] {
		verb := "edited"
		if e.Removed {
			verb = "removed"
		}
		words = append(words, fmt.Sprintf("%s was %s on the host since run %s", e.Path, verb, e.Run))
	}
	if more := len(edits) - maxEdits; more > 0 {
		words = append(words, "and "+Plural(more, "more path"))
	}
	return Line(strings.Join(words, ", "))
}
