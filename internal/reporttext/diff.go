package reporttext

import (
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// DiffHeader is the number of lines that name the two sides of a unified diff.
const DiffHeader = 2

// Diff returns what [Step] leaves out of a difference: a unified diff for values of several lines,
// and the one line "field: was -> want" for others.
func Diff(e report.Event, s report.Step) []string {
	if planned, _ := marker(e, s); planned != "" {
		return nil
	}
	if e.Command != nil && e.Command.Line != "" && s.Op == tasks.Run && s.Summary.Complete { // the command says more
		return nil
	}
	field := Line(s.Field) + ": "
	if s.Was == s.Want { // the task has masked a secret
		return []string{field + "only a secret differs"}
	}
	if diff := s.Diff(); diff != "" {
		return Lines(diff)
	}
	if _, complete := Step(e, s); complete && !IsFailure(e) {
		return nil
	}
	return []string{field + value(s.Was) + " -> " + value(s.Want)}
}

// count returns how many lines a unified diff adds and removes.
func count(diff string) (added, removed int) {
	for i, line := range strings.Split(diff, "\n") {
		switch {
		case i < DiffHeader:
		case strings.HasPrefix(line, "+"):
			added++
		case strings.HasPrefix(line, "-"):
			removed++
		}
	}
	return added, removed
}
