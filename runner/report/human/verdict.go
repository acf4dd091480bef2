package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
)

// conclusion returns the last line of a run: its verdict, and its size.
func (r *Reporter) conclusion(s *report.Summary) string {
	if s == nil || len(s.Hosts) == 0 {
		return ""
	}
	var all report.Counts
	var failing, held, away int
	for _, c := range s.Hosts {
		all.OK, all.Changed, all.Planned, all.Waiting = all.OK+c.OK, all.Changed+c.Changed, all.Planned+c.Planned, all.Waiting+c.Waiting
		all.Failed, all.Rescued, all.Skipped = all.Failed+c.Failed, all.Rescued+c.Rescued, all.Skipped+c.Skipped
		switch {
		case c.Failed > 0:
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
			words = append(words, plural(n, noun)+" "+state)
		}
	}
	style, broken := r.worst(all), s.Failed || s.Interrupted || failing > 0
	if broken {
		style = r.styles.bad
	}
	add(failing, "host", "failed")
	add(held, "host", "locked")
	add(away, "host", "unreachable")
	add(all.Changed, "change", "made")
	add(all.Planned, "change", "planned")
	add(all.Waiting, "task", "waiting")
	add(all.Rescued, "failure", "rescued")

	text := strings.Join(words, ", ")
	switch quiet := all.Changed+all.Planned+all.Waiting == 0; {
	case s.Interrupted:
		text = strings.TrimSuffix("Interrupted: "+text, ": ")
	case broken && failing+held+away == 0:
		text = strings.TrimSuffix("Stopped by an error: "+text, ": ")
	case broken:
	case inconclusive(s):
		text = "Could not tell whether anything would change: " + text
	case quiet && s.ReadOnly:
		text = strings.TrimSuffix("All checks passed, "+text, ", ")
	case quiet:
		text = strings.TrimSuffix("No changes, "+text, ", ")
	}
	tasks := all.OK + all.Changed + all.Planned + all.Waiting + all.Failed + all.Rescued + all.Skipped
	size := plural(len(s.Hosts), "host") + ", " + plural(tasks, "task") + ", " + duration(s.Elapsed)
	if text += "."; width(text+" "+size) > room(r.columns(), "") {
		return r.paragraph("", "", style, text) + r.paragraph("", "", r.styles.plain, size)
	}
	return style.Render(text) + " " + size + "\n"
}

func duration(d time.Duration) string {
	if d < time.Minute-50*time.Millisecond {
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	seconds := int(d.Round(time.Second).Seconds())
	return fmt.Sprintf("%d min %d s", seconds/60, seconds%60)
}
