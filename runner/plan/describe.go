package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/runner/report"
)

// mostLines is how many lines of each side a refusal shows.
const mostLines = 20

// lines says what the plan has for a task that has work now, and what it needs instead. It leaves out
// what they share.
func (d Difference) lines() []string {
	then, now := d.Then.changes(d.Now), d.Now.changes(d.Then)
	switch {
	case d.Then == nil:
		then = []string{"no such task"}
	case d.Then.Result == report.Waiting && len(d.Then.Steps) == 0:
		then = []string{"not known, as the task was waiting"}
	case d.Then.Digest == "" && len(d.Then.Steps) == 0:
		then = []string{"no change"}
	}
	switch {
	case now != nil:
	case len(d.Now.Steps) == 0:
		now = []string{"a change that is not shown"}
	case then == nil && d.Now.private != nil:
		now = []string{"other content or other arguments; the content of a private file is not shown"}
	case then == nil:
		now = []string{"the same lines, but in other places or with other arguments, such as the path"}
	}
	return slices.Concat(labeled("planned: ", then), labeled("needed:  ", now))
}

func labeled(label string, lines []string) (all []string) {
	for i, line := range lines {
		if i == mostLines {
			return append(all, fmt.Sprintf("%s(%d more lines)", label, len(lines)-i))
		}
		all = append(all, label+line)
	}
	return all
}

// changes returns a line for each change that the task has and the other lacks. Either may be nil.
// Values are neither quoted nor cut short, so that secrets in them can still be masked.
func (t *Task) changes(other *Task) (lines []string) {
	if t == nil {
		return nil
	}
	for _, s := range t.stored().Steps {
		shared := other.step(s.Field)
		marker, _ := (report.Step{Field: s.Field, Was: s.Was, Want: s.Want}).Marker()
		switch {
		case s == shared:
		case marker != "":
			lines = append(lines, marker)
		case !strings.Contains(s.Was+s.Want, "\n"):
			lines = append(lines, s.Field+": "+orEmpty(s.Was)+" -> "+orEmpty(s.Want))
		default:
			leave, come := s.beyond(shared)
			for _, line := range leave {
				lines = append(lines, s.Field+" -"+strings.TrimSuffix(line, "\n"))
			}
			for _, line := range come {
				lines = append(lines, s.Field+" +"+strings.TrimSuffix(line, "\n"))
			}
		}
	}
	return lines
}

func orEmpty(value string) string {
	if value == "" {
		return "(empty)"
	}
	return value
}

// step returns the step for a field as a file has it, or the zero value. The task may be nil.
func (t *Task) step(field string) Step {
	if t == nil {
		return Step{}
	}
	i := slices.IndexFunc(t.Steps, func(s Step) bool { return s.Field == field })
	if i < 0 {
		return Step{}
	}
	one := *t
	one.Steps = t.Steps[i : i+1]
	return one.stored().Steps[0]
}

// beyond returns the lines that go and come, except for those that do so in the other step too.
func (s Step) beyond(other Step) (leave, come []string) {
	except := func(lines, shared []string) []string { return without(whole(lines), whole(shared)) }
	return except(without(s.Was, s.Want), without(other.Was, other.Want)), except(without(s.Want, s.Was), without(other.Want, other.Was))
}

// whole joins lines, of which only the last can lack its end.
func whole(lines []string) string { return strings.Join(lines, "") }

// text says in one line what was found out about a task. It leaves out lines that the other task,
// which may be nil, changes too.
func (t *Task) text(other *Task) string {
	if t == nil {
		return "no such task"
	}
	elsewhere := other != nil && t.Digest == other.Digest && t.Path != other.Path
	t = new(t.stored())
	s := string(t.Result)
	if t.Delegate != "" {
		s += " on " + t.Delegate
	}
	if elsewhere && t.Path != "" {
		s += " at " + printable.Text(t.Path)
	}
	for i, step := range t.Steps {
		s += []string{"; ", ", "}[min(i, 1)] + step.text(other.step(step.Field))
	}
	if t.Why != "" {
		s += ": " + t.Why
	}
	if t.Digest != "" {
		s += " [" + t.Digest[:min(8, len(t.Digest))] + "]"
	}
	return s
}

// text says what differs: of values of several lines, which lines go and come.
func (s Step) text(other Step) string {
	if planned, _ := (report.Step{Field: s.Field, Was: s.Was, Want: s.Want}).Marker(); planned != "" {
		return planned
	}
	if strings.Count(s.Was, "\n")+strings.Count(s.Want, "\n") <= 2 {
		return fmt.Sprintf("%s %s -> %s", s.Field, brief(s.Was), brief(s.Want))
	}
	leave, come := s.beyond(other)
	if len(leave)+len(come) == 0 {
		leave, come = s.beyond(Step{})
	}
	return s.Field + first(" -", leave) + first(" +", come)
}

// first shows the first lines, each after a sign.
func first(sign string, lines []string) string {
	text := ""
	for i, line := range lines {
		if i == 3 {
			return text + fmt.Sprintf(" (%s%d more)", strings.TrimSpace(sign), len(lines)-i)
		}
		text += sign + brief(strings.TrimSuffix(line, "\n"))
	}
	return text
}

// brief shows the beginning of a value.
func brief(s string) string {
	if r := []rune(s); len(r) > 60 {
		return fmt.Sprintf("%q…", string(r[:60]))
	}
	return fmt.Sprintf("%q", s)
}
