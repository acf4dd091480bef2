package report

import (
	"strings"

	"github.com/aymanbagabas/go-udiff"
)

// absent is the value that tasks use for something that does not exist.
const absent = "absent"

// Diff returns a unified diff with three lines of context, or "" if neither side contains
// a newline. A Was of "absent" counts as empty.
func (s Step) Diff() string {
	if !strings.Contains(s.Was, "\n") && !strings.Contains(s.Want, "\n") {
		return ""
	}
	was, old := s.Was, s.Field+" (was)"
	if was == absent {
		was, old = "", s.Field+" (absent)"
	}
	diff, err := udiff.ToUnified(old, s.Field+" (want)", was, udiff.Lines(was, s.Want), udiff.DefaultContextLines)
	if err != nil { // only for edits that do not fit the text
		return ""
	}
	return diff
}
