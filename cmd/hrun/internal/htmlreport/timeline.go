package htmlreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// These limits keep the page of a huge run usable. Hosts that failed come first.
const (
	maxHostRows  = 500
	maxHostSteps = 50_000 // in all rows together
)

// timeline has a row for each stage, task and host.
type timeline struct {
	Ticks     []tick // nil for a plan, which has no times
	Stages    []*row
	Hosts     []*row
	MoreHosts int

	run   *record.Run
	tones map[string]tone // by host
}

type tick struct{ X, Label string }

// bar is a part of a row. Its position and width are percentages.
type bar struct {
	Tone     tone
	X, Width string
	Title    string
}

func newBar(t tone, from, to, total float64) bar {
	const narrowest = 0.5
	width := min(100, max(narrowest, 100*(to-from)/total))
	return bar{Tone: t, X: fmt.Sprintf("%.2f%%", min(max(0, 100*from/total), 100-width)), Width: fmt.Sprintf("%.2f%%", width)}
}

type row struct {
	Name  string
	Tone  tone
	Bars  []bar
	Tasks []*row // of a stage
	Steps []step // of a host

	counts   map[tone]int
	hosts    []string // that have an entry for the task
	from, to time.Time
	periods  []record.Period // of a task; nil if only its entries tell
	entries  []record.Period
}

// step is an entry of a host.
type step struct {
	At, Title, Label, Took string
	Tone                   tone
}

type count struct {
	Tone tone
	N    int
}

// Counts returns how many results have each tone, the worst first.
func (r *row) Counts() (all []count) {
	for _, t := range tones() {
		if r.counts[t] > 0 {
			all = append(all, count{t, r.counts[t]})
		}
	}
	return all
}

// Tones returns what the filter selects a task by.
func (r *row) Tones() string {
	var all []string
	for _, c := range r.Counts() {
		all = append(all, string(c.Tone))
	}
	return strings.Join(all, " ")
}

// Hosts abbreviates the hosts on which a task was not simply in sync.
func (r *row) Hosts() string {
	if r.hosts == nil {
		return ""
	}
	return reporttext.Hosts(r.hosts)
}

func (r *row) add(t tone, n int, from, to time.Time) {
	if r.counts == nil {
		r.counts, r.from = map[tone]int{}, from
	}
	r.counts[t] += n
	if from.Before(r.from) {
		r.from = from
	}
	if to.After(r.to) {
		r.to = to
	}
	if all := r.Counts(); all != nil {
		r.Tone = all[0].Tone
	}
}

func newTimeline(run *record.Run) timeline {
	t := timeline{run: run, Ticks: ticks(run.Elapsed), tones: map[string]tone{}}
	entries := slices.DeleteFunc(slices.Concat(run.Entries, run.Unfinished), func(e record.Entry) bool {
		return e.Kind == report.Warning || e.Kind == report.NewHostKey || e.Kind == report.Skip
	})
	for i, e := range entries {
		if e.Kind == report.Progress { // it may have run to the end
			entries[i].Time = run.Started.Add(run.Elapsed)
		}
	}
	t.addTasks(entries)
	t.addHosts(entries)
	return t
}

func (t *timeline) bar(of tone, from, to time.Time, title string) bar {
	b := newBar(of, float64(from.Sub(t.run.Started)), float64(to.Sub(t.run.Started)), float64(max(t.run.Elapsed, 1)))
	b.Title = title + ", " + duration(to.Sub(from))
	return b
}

func (t *timeline) addTasks(entries []record.Entry) {
	stages, tasks := map[string]*row{}, map[[2]string]*row{}
	add := func(stage, title string, of tone, n int, from, to time.Time) *row {
		if stages[stage] == nil {
			stages[stage] = &row{Name: cmp.Or(stage, "all hosts")}
			t.Stages = append(t.Stages, stages[stage])
		}
		s, key := stages[stage], [2]string{stage, title}
		if tasks[key] == nil {
			tasks[key] = &row{Name: title}
			s.Tasks = append(s.Tasks, tasks[key])
		}
		s.add(of, n, from, to)
		tasks[key].add(of, n, from, to)
		return tasks[key]
	}
	for _, task := range t.run.Tasks {
		add(task.Stage, task.Title, unchanged, task.OK, task.From, task.To)
		r := add(task.Stage, task.Title, skipped, task.Skipped, task.Periods[0].From, task.To)
		r.periods = append(r.periods, task.Periods...)
	}
	for _, e := range entries {
		if e.Kind != report.Host {
			task := add(e.Stage, e.Title(), toneOf(e), 1, e.Began, e.Time)
			task.hosts, task.entries = append(task.hosts, e.Host), append(task.entries, record.Period{From: e.Began, To: e.Time})
		}
	}
	for _, s := range t.Stages {
		var all []record.Period
		for _, r := range s.Tasks {
			if r.periods == nil || t.run.State != record.Ended {
				r.periods = append(r.periods, r.entries...)
			}
			r.Bars, all = t.bars(r, r.periods), append(all, r.periods...)
		}
		s.Bars = t.bars(s, all)
	}
}

// bars returns a bar for each time at which some host was at a task. Gaps that are too narrow to
// be seen are closed.
func (t *timeline) bars(r *row, periods []record.Period) (all []bar) {
	slices.SortFunc(periods, func(a, b record.Period) int { return a.From.Compare(b.From) })
	for i := 0; i < len(periods); {
		p := periods[i]
		for i++; i < len(periods) && periods[i].From.Sub(p.To) <= t.run.Elapsed/200; i++ {
			if periods[i].To.After(p.To) {
				p.To = periods[i].To
			}
		}
		all = append(all, t.bar(r.Tone, p.From, p.To, r.Name))
	}
	return all
}

func (t *timeline) addHosts(entries []record.Entry) {
	own := map[string][]record.Entry{}
	for _, e := range entries {
		own[e.Host] = append(own[e.Host], e)
	}
	rows := map[string]*row{}
	for _, h := range t.run.Hosts {
		r := hostRow(h, own[h.Name], t.run.State == record.Ended)
		rows[h.Name], t.tones[h.Name] = r, r.Tone
	}
	order := tones()
	t.Hosts = slices.SortedFunc(maps.Values(rows), func(a, b *row) int {
		return cmp.Or(slices.Index(order, a.Tone)-slices.Index(order, b.Tone), cmp.Compare(a.Name, b.Name))
	})
	steps := 0
	for i, r := range t.Hosts {
		if i == maxHostRows || steps > maxHostSteps {
			t.Hosts, t.MoreHosts = t.Hosts[:i], len(t.Hosts)-i
			break
		}
		if !r.from.IsZero() {
			r.Bars = []bar{t.bar("span", r.from, r.to, r.Name)}
		}
		for _, e := range own[r.Name] {
			title := cmp.Or(e.Title(), "connection")
			r.Bars = append(r.Bars, t.bar(toneOf(e), e.Began, e.Time, title))
			r.Steps = append(r.Steps, step{duration(e.Began.Sub(t.run.Started)), title, label(e), duration(e.Time.Sub(e.Began)), toneOf(e)})
		}
		steps += len(r.Steps)
	}
}

func hostRow(h record.Host, entries []record.Entry, ended bool) *row {
	c := h.Counts
	r := &row{Name: h.Name, from: h.From, to: h.To, counts: map[tone]int{
		failed: c.Failed, changed: c.Changed + c.Rescued, planned: c.Planned + c.Waiting, skipped: c.Skipped, unchanged: c.OK,
	}}
	for _, e := range entries {
		if e.Kind == report.Progress {
			r.counts[unknown]++
		}
	}
	switch all := r.Counts(); {
	case c.Failed > 0, c.BecomeFailed: // as the verdict counts it
		r.Tone = failed
	case c.Locked:
		r.Tone = locked
	case c.Unreachable:
		r.Tone = unreachable
	case slices.ContainsFunc(entries, record.Entry.Failed):
		r.Tone = failed
	case all != nil && (ended || all[0].Tone != unchanged):
		r.Tone = all[0].Tone
	case ended && h.From.IsZero():
		r.Tone = skipped
	default:
		r.Tone = unknown
	}
	return r
}

// ticks returns up to five round times.
func ticks(elapsed time.Duration) (all []tick) {
	if elapsed <= 0 {
		return nil
	}
	const ms, s, m = time.Millisecond, time.Second, time.Minute
	every := (elapsed / 4).Truncate(time.Hour) + time.Hour
	for _, d := range []time.Duration{10 * ms, 20 * ms, 50 * ms, 100 * ms, 200 * ms, 500 * ms, s, 2 * s, 5 * s, 10 * s, 20 * s, m, 2 * m, 5 * m, 10 * m, 20 * m} {
		if elapsed <= 5*d {
			every = d
			break
		}
	}
	all = []tick{{"0", "0"}}
	for at := every; float64(at) < 0.9*float64(elapsed); at += every {
		all = append(all, tick{fmt.Sprintf("%.2f%%", 100*float64(at)/float64(elapsed)), strings.Replace(duration(at), ".0 ", " ", 1)})
	}
	return all
}

func duration(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < time.Minute:
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	seconds := int(d.Seconds())
	return strings.TrimSuffix(fmt.Sprintf("%d min %d s", seconds/60, seconds%60), " 0 s")
}
