package reporttext

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
)

// Verdict is the last line of a run.
type Verdict struct {
	Text   string // such as "No changes"
	Size   string // such as "6 hosts, 190 tasks, 0.4 s"
	Counts string // the part of Text that counts hosts and tasks; may be empty

	Total  report.Counts // of the tasks on all hosts
	Broken bool          // a host or the run has failed, or it was interrupted
}

// VerdictOf sums up a run. The result is zero if it had no hosts.
func VerdictOf(s *report.Summary) Verdict {
	if s == nil || len(s.Hosts) == 0 {
		return Verdict{}
	}
	var all report.Counts
	var failing, held, away int
	for _, c := range s.Hosts {
		all.OK, all.Changed, all.Planned, all.Waiting = all.OK+c.OK, all.Changed+c.Changed, all.Planned+c.Planned, all.Waiting+c.Waiting
		all.Failed, all.Rescued, all.Skipped = all.Failed+c.Failed, all.Rescued+c.Rescued, all.Skipped+c.Skipped
		all.Unchecked += c.Unchecked
		all.Harmless += c.Harmless
		all.Provisional += c.Provisional
		all.Accepted += c.Accepted
		switch {
		case c.Failed > 0, c.BecomeFailed:
			failing++
		case c.Locked:
			held++
		case c.Unreachable:
			away++
		}
	}
	var words []string
	add := func(n int, noun, state string) {
		if n > 0 {
			words = append(words, Plural(n, noun)+" "+state)
		}
	}
	broken := s.Failed || s.Interrupted || failing > 0
	add(failing, "host", "failed")
	add(len(hostsWith(s, report.RollbackDone, report.RollbackHealthy)), "host", "rolled back")
	add(held, "host", "locked")
	add(away, "host", "unreachable")
	add(all.Changed, "change", "made")
	add(all.Planned, "change", "planned")
	add(all.Waiting, "task", "waiting")
	if s.Drift() == report.InSync || inconclusive(s) && all.Waiting == 0 {
		add(all.Unchecked, "task", "not checked")
	}
	add(all.Rescued, "failure", "rescued")
	add(all.Provisional, "result", "provisional")
	counts := strings.Join(words, ", ")
	add(all.Accepted, "finding", "accepted")
	findings := all.Planned + all.Waiting + all.Unchecked - all.Harmless

	text := strings.Join(words, ", ")
	switch quiet := all.Changed+all.Planned+all.Waiting == 0; {
	case s.Interrupted:
		text = strings.TrimSuffix("Interrupted: "+text, ": ")
	case broken && failing+held+away == 0:
		text = strings.TrimSuffix("Stopped by an error: "+text, ": ")
	case broken:
	case all.Accepted > 0 && all.Accepted == findings && held+away == 0:
		text = "Only accepted findings: " + counts
	case inconclusive(s):
		text = "Could not tell whether anything would change: " + text
	case quiet && s.ReadOnly:
		text = strings.TrimSuffix("All checks passed, "+text, ", ")
	case quiet:
		text = strings.TrimSuffix("No changes, "+text, ", ")
	}
	tasks := all.OK + all.Changed + all.Planned + all.Waiting + all.Failed + all.Rescued + all.Skipped
	size := Plural(len(s.Hosts), "host") + ", " + Plural(tasks, "task") + ", " + Duration(s.Elapsed)
	return Verdict{Text: text, Size: size, Counts: strings.Join(words, ", "), Total: all, Broken: broken}
}

// Duration rounds a time for people.
func Duration(d time.Duration) string {
	if d < time.Minute-50*time.Millisecond {
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	seconds := int(d.Round(time.Second).Seconds())
	return fmt.Sprintf("%d min %d s", seconds/60, seconds%60)
}
