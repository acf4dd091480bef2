package record

import (
	"cmp"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/runner/report"
)

// maxPeriods is how many periods of one task a record keeps apart.
const maxPeriods = 50

// periods are the times at which some host was at a task, in order. Under serial, each batch has its own.
type periods [][2]int64

// add includes a period. If there are too many then, it closes the shortest gap.
func (all *periods) add(from, to int64) {
	p := *all
	i, _ := slices.BinarySearchFunc(p, from, func(period [2]int64, at int64) int { return cmp.Compare(period[1], at) })
	j := i
	for ; j < len(p) && p[j][0] <= to; j++ {
		from, to = min(from, p[j][0]), max(to, p[j][1])
	}
	p = slices.Replace(p, i, j, [2]int64{from, to})
	if len(p) > maxPeriods {
		nearest := 1
		for k := 2; k < len(p); k++ {
			if p[k][0]-p[k-1][1] < p[nearest][0]-p[nearest-1][1] {
				nearest = k
			}
		}
		p[nearest-1][1] = p[nearest][1]
		p = slices.Delete(p, nearest, nearest+1)
	}
	*all = p
}

// periodOf returns when a host was at a task whose result has come at some time. The results of a chain
// come at its end, so the start of the task's change counts too, if it has made one.
func periodOf(e report.Event, at, began int64, changes bool) (from, to int64) {
	spent := max(e.Spent, e.Took).Milliseconds()
	if changes && e.Spent > 0 {
		at = min(at, began+spent)
	}
	return max(0, at-spent), at
}

// Period is a time at which some host was at a task.
type Period struct{ From, To time.Time }

// periodsOf returns those of a task. A record of an earlier release has only its whole span.
func (r *Run) periodsOf(t *tally) (all []Period) {
	if t.Periods == nil {
		return []Period{{r.at(t.Span[0]), r.at(t.Span[1])}}
	}
	for _, p := range t.Periods {
		all = append(all, Period{r.at(p[0]), r.at(p[1])})
	}
	return all
}

// slowest is a [report.Slowest].
type slowest struct {
	Tasks []timing `json:"tasks,omitempty"`
	Roles []timing `json:"roles,omitempty"`
}

type timing struct {
	Name  string `json:"name"`
	Stage string `json:"stage,omitempty"`
	Place string `json:"place,omitempty"`
	Host  string `json:"host"`
	Spent int64  `json:"spent"`
}

func (p Policy) slowest(s *report.Slowest) *slowest {
	o := outlet.Policy(p)
	store := func(all []report.Timing) (stored []timing) {
		for _, t := range all {
			name := o.Title(t.Name, t.Place != "" || t.Stage == "")
			stored = append(stored, timing{report.Excerpt(name), o.Name(t.Stage), t.Place, t.Host, t.Spent.Milliseconds()})
		}
		return stored
	}
	return &slowest{store(s.Tasks), store(s.Roles)}
}

// load returns nil for nil.
func (s *slowest) load() *report.Slowest {
	if s == nil {
		return nil
	}
	load := func(stored []timing) (all []report.Timing) {
		for _, t := range stored {
			all = append(all, report.Timing{Name: t.Name, Stage: t.Stage, Place: t.Place, Host: t.Host, Spent: milliseconds(t.Spent)})
		}
		return all
	}
	return &report.Slowest{Tasks: load(s.Tasks), Roles: load(s.Roles)}
}
