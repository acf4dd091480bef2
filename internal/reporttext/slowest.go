package reporttext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
)

const (
	maxRanked = 20
	maxTimed  = 200_000               // pairs of a task and a host; later ones are ranked by their longest result
	instant   = 10 * time.Millisecond // what takes less is not ranked
)

// Timings adds up the time of each task and role. The zero value is ready for use.
type Timings struct{ tasks, roles stopwatch }

// stopwatch has the times of tasks or roles, each of which is a Timing without a host and a time.
type stopwatch struct {
	longest map[report.Timing]*report.Timing
	sums    map[onHost]time.Duration
}

type onHost struct {
	of   *report.Timing
	host string
}

// Add takes note of an event.
func (t *Timings) Add(e report.Event) {
	if e.Kind != report.Task || e.Spent <= 0 {
		return
	}
	e.Unnamed = false // the place is apart
	name, key := e.Title(), report.Timing{Stage: e.Stage, Place: e.Place}
	if e.Playbook {
		name, _, _ = strings.Cut(name, " (item=")
	}
	if e.Place == "" { // otherwise the name may differ between hosts
		key.Name = name
	}
	t.tasks.add(key, name, e)
	if e.Role != "" {
		t.roles.add(report.Timing{Name: e.Role}, e.Role, e)
	}
}

func (s *stopwatch) add(key report.Timing, name string, e report.Event) {
	if s.longest == nil {
		s.longest, s.sums = map[report.Timing]*report.Timing{}, map[onHost]time.Duration{}
	}
	longest := s.longest[key]
	if longest == nil {
		if len(s.longest) >= maxTimed && e.Spent < time.Second {
			return
		}
		longest = new(key)
		s.longest[key] = longest
	}
	at := onHost{longest, e.Host}
	sum, known := s.sums[at]
	sum += e.Spent
	if known || len(s.sums) < maxTimed {
		s.sums[at] = sum
	}
	if sum > longest.Spent {
		longest.Name, longest.Host, longest.Spent = name, e.Host, sum
	}
}

// Slowest returns the ranking so far.
func (t *Timings) Slowest() *report.Slowest {
	return &report.Slowest{Tasks: t.tasks.ranked(), Roles: t.roles.ranked()}
}

func (s *stopwatch) ranked() (all []report.Timing) {
	for _, t := range s.longest {
		if t.Spent >= instant {
			all = append(all, *t)
		}
	}
	slices.SortFunc(all, func(a, b report.Timing) int {
		return cmp.Or(cmp.Compare(b.Spent, a.Spent), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Stage, b.Stage), cmp.Compare(a.Place, b.Place))
	})
	return all[:min(len(all), maxRanked)]
}

// Ranking is a list of the slowest tasks or roles, in words.
type Ranking struct {
	Title string
	Rows  []Ranked
}

// Ranked is a row of a [Ranking].
type Ranked struct{ Time, Name, Where string }

// Rankings returns the lists that are not empty. S may be nil.
func Rankings(s *report.Slowest) (all []Ranking) {
	add := func(title string, timings []report.Timing) {
		r := Ranking{Title: title}
		for _, t := range timings {
			where := "on " + t.Host
			if t.Place != "" {
				where = t.Place + ", " + where
			} else if t.Stage != "" {
				where = "stage " + t.Stage + ", " + where
			}
			r.Rows = append(r.Rows, Ranked{fmt.Sprintf("%.2f s", t.Spent.Seconds()), Line(t.Name), Line(where)})
		}
		if r.Rows != nil {
			all = append(all, r)
		}
	}
	if s != nil {
		add("Slowest tasks", s.Tasks)
		add("Slowest roles", s.Roles)
	}
	return all
}
