package human

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// live is what the hosts are doing right now.
type live struct {
	styles   styles
	width    int // of the host column
	tasks    int // expected; 0 if unknown
	done     int
	stage    string
	reported string // the stage of the last result
	started  time.Time
	running  map[string]activity // by host
}

type activity struct {
	stage    string
	task     string // as it is shown
	name, id string // as events have them
	line     string // its latest output
	since    time.Time
}

// is reports whether the event is about the activity. Not every event has an ID.
func (a activity) is(e report.Event) bool {
	return a.name == e.Task && (a.id == e.ID || a.id == "" || e.ID == "")
}

func newLive(s styles, width, tasks int) live {
	return live{styles: s, width: width, tasks: tasks, running: map[string]activity{}}
}

// note updates the state from an event.
func (l *live) note(e report.Event) {
	if l.started.IsZero() {
		l.started = e.Time
	}
	if e.Stage != "" {
		l.stage = e.Stage
	}
	switch e.Kind {
	case report.Progress:
		if e.Task == "" {
			delete(l.running, e.Host)
			return
		}
		a, known := l.running[e.Host]
		if !known || !a.is(e) { // the first line may come before the start, on another stream
			a = activity{stage: e.Stage, task: e.Title(), name: e.Task, id: e.ID, since: e.Time}
		}
		if e.Line != "" {
			a.line = strings.TrimRight(e.Line, "\r\n")
		}
		l.running[e.Host] = a
	case report.Task:
		l.done++
		l.finish(e)
	case report.Host:
		delete(l.running, e.Host)
	}
}

// finish updates the activities after a task's result.
func (l *live) finish(e report.Event) {
	if e.Stage != l.reported && l.reported != "" { // a stage is a barrier
		maps.DeleteFunc(l.running, func(_ string, a activity) bool { return a.stage == l.reported })
	}
	l.reported = e.Stage
	switch {
	case e.Result != report.OK && e.Result != report.Changed && e.Result != report.Rescued:
		delete(l.running, e.Host)
	case l.running[e.Host].is(e): // otherwise the next task has already started
		l.running[e.Host] = activity{stage: e.Stage, task: "probing", since: e.Time}
	}
}

// work is an activity and the hosts that are busy with it.
type work struct {
	activity // of the host that started first
	hosts    []string
}

// busy returns at most limit activities, oldest first, and the number of hosts left
// out. If there is no room for a line each, hosts with the same task share one.
func (l *live) busy(limit int) (all []work, more int) {
	began := func(host string) time.Time { return l.running[host].since.Truncate(time.Second) }
	hosts := slices.SortedFunc(maps.Keys(l.running), func(a, b string) int {
		return cmp.Or(began(a).Compare(began(b)), cmp.Compare(a, b))
	})
	for _, host := range hosts {
		a := l.running[host]
		switch i := slices.IndexFunc(all, func(w work) bool { return w.task == a.task }); {
		case i >= 0 && len(hosts) > limit:
			all[i].hosts = append(all[i].hosts, host)
		case len(all) < limit:
			all = append(all, work{a, []string{host}})
		default:
			more++
		}
	}
	return all, more
}

// frame returns the busy hosts and the progress bar, in about half of the terminal.
func (l *live) frame(now time.Time, columns, rows int) (out []string) {
	if l.started.IsZero() || columns < 10 || rows < 3 {
		return nil
	}
	all, more := l.busy(rows/2 - 1)
	for _, w := range all {
		line := "  " + l.styles.wait.Render(pad(clock(now.Sub(w.since)), 7)) + "  " + l.subject(w)
		if w.line != "" {
			line += "  " + l.styles.quiet.Render("| "+reporttext.Line(w.line))
		}
		out = append(out, line)
	}
	if more > 0 {
		out = append(out, indent+"and "+reporttext.Plural(more, "more host"))
	}
	return clip(append(out, l.progress(now, columns)), columns)
}

// stillRunning returns the busy hosts as lines for a log.
func (l *live) stillRunning(now time.Time) string {
	var b strings.Builder
	all, more := l.busy(5)
	for _, w := range all {
		fmt.Fprintf(&b, "  running  %s  %s so far\n", l.subject(w), now.Sub(w.since).Round(time.Second))
	}
	if more > 0 {
		b.WriteString(indent + "and " + reporttext.Plural(more, "more host") + "\n")
	}
	return b.String()
}

func (l *live) subject(w work) string {
	hosts, list := hostLabel(w.hosts)
	if list != "" { // name the slowest
		hosts = fmt.Sprintf("%s +%d", reporttext.Line(w.hosts[0]), len(w.hosts)-1)
	}
	return pad(hosts, l.width) + "  " + reporttext.Line(w.task)
}

// clip truncates lines before the last column, in which some terminals wrap.
func clip(lines []string, columns int) []string {
	for i := range lines {
		for n := columns - 1; n > 0 && width(ansi.Strip(lines[i])) >= columns; n-- {
			lines[i] = ansi.Truncate(lines[i], n, "…")
		}
	}
	return lines
}

// progress returns the elapsed time, the progress bar and the stage.
func (l *live) progress(now time.Time, columns int) string {
	s := "  " + pad(clock(now.Sub(l.started)), 7)
	if l.tasks > 0 {
		cells := min(24, columns/3)
		total := max(l.tasks, l.done+len(l.running), l.done+1) // facts and rolling updates add tasks
		full := cells * l.done / total
		s += "  " + l.styles.good.Render(strings.Repeat("━", full)) + l.styles.quiet.Render(strings.Repeat("─", cells-full)) +
			fmt.Sprintf("  %d of %d tasks", l.done, total)
	}
	if l.stage != "" {
		s += "  " + l.styles.strong.Render(reporttext.Line(l.stage))
	}
	return s
}

// clock formats a duration as minutes and seconds.
func clock(d time.Duration) string {
	seconds := int(max(0, d).Seconds())
	return fmt.Sprintf("%d:%02d", seconds/60, seconds%60)
}
