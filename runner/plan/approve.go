package plan

import (
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// Approver returns a function that approves the planned changes, and those of tasks
// that were waiting. Any other change is a [*StaleError].
//
// If two tasks edit one file, the second one sees the first one's lines, which the
// plan could not show. So diffs are compared by their added and removed lines,
// without context.
//
// Tasks that the plan lacks, such as the gate of a rolling update, are approved. Use
// the function only after [Plan.Compare] has found no difference. It is safe for
// concurrent use.
func (p Plan) Approver() func(planned report.Event) error {
	all := indexed(p.Tasks)
	return func(planned report.Event) error {
		now := of(planned)
		then := all[now.key()]
		for _, t := range then {
			if t.Result == report.Waiting || t.same(now) || t.moved(t.alike(now)) {
				return nil
			}
		}
		if then == nil {
			return nil
		}
		return &StaleError{Differences: []Difference{{then[0], &now}}, Underway: true}
	}
}

// moved reports whether the change differs only in its diff context. Its scripts then
// differ too.
func (t Task) moved(now Task) bool {
	if t.Result != now.Result || len(t.Steps) != len(now.Steps) || reflect.DeepEqual(t.Steps, now.Steps) {
		return false
	}
	for i, step := range t.Steps {
		if other := now.Steps[i]; step != other && !step.moved(other) {
			return false
		}
	}
	return true
}

// moved tells whether the same lines go and come, and some do: of lines that
// only change places, the surroundings are all there is.
func (s Step) moved(other Step) bool {
	leave, come := without(s.Was, s.Want), without(s.Want, s.Was)
	return s.Field == other.Field && len(leave)+len(come) > 0 &&
		slices.Equal(leave, without(other.Was, other.Want)) && slices.Equal(come, without(other.Want, other.Was))
}

// without returns the lines of text that other does not have, or not as often.
func without(text, other string) []string {
	has := map[string]int{}
	for line := range strings.Lines(other) {
		has[line]++
	}
	var left []string
	for line := range strings.Lines(text) {
		if has[line]--; has[line] < 0 {
			left = append(left, line)
		}
	}
	return left
}
