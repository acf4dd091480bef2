package report

import (
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/internal/text/samelines"
)

// absent is the value that tasks use for something that does not exist.
const absent = "absent"

// Diff returns a unified diff with three lines of context, or "" if neither side contains
// a newline. A Was of "absent" counts as empty. The header names the step's Path, if it has one.
func (s Step) Diff() string {
	if !strings.Contains(s.Was, "\n") && !strings.Contains(s.Want, "\n") {
		return ""
	}
	name := s.Field
	if s.Path != "" && s.Field == "content" {
		name = s.Path
	} else if !strings.Contains(s.Field, s.Path) {
		name = s.Path + ": " + s.Field
	}
	name = strings.ReplaceAll(name, "\n", `\n`)
	was, old := s.Was, name+" (was)"
	if was == absent {
		was, old = "", name+" (absent)"
	}
	was, edits := lineEdits(was, s.Want)
	diff, err := udiff.ToUnified(old, name+" (want)", was, edits, udiff.DefaultContextLines)
	if err != nil { // only for edits that do not fit the text
		return ""
	}
	return diff
}

// lineEdits returns the edits that turn was into want, and the text that they apply to. If both have a long
// start in common, that is not compared, and its lines are empty in the text, since no hunk shows them.
func lineEdits(was, want string) (string, []udiff.Edit) {
	const long = 4 << 10
	from := samelines.Head(was, want)
	if from < long {
		return was, udiff.Lines(was, want)
	}
	shown := from
	for i := 0; i < udiff.DefaultContextLines && shown > 0; i++ {
		shown = strings.LastIndexByte(was[:shown-1], '\n') + 1
	}
	blank, edits := strings.Count(was[:shown], "\n"), udiff.Lines(was[from:], want[from:])
	for i := range edits {
		edits[i].Start += blank + from - shown
		edits[i].End += blank + from - shown
	}
	return strings.Repeat("\n", blank) + was[shown:], edits
}
