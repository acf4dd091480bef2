package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Segment is a part of a stage that every host finishes before any host
// starts the next part. A stage without rolling handlers is one segment.
type Segment struct {
	Name string           // name of the Rolling; empty if all hosts run at once
	Of   map[string]*Part // by host
}

// Part is one host's work in a segment.
type Part struct {
	Work []Work

	// These fields are set only in a rolling segment; see [Rolling]. Hosts that
	// serve no clients yet run only Work.
	Rolling             *Rolling
	Before, After, Gate []Work
	Passed              []Work // runs last, and clears the marker of the unfinished update; empty if there is only Work
}

// Segments splits the stage into segments, in execution order: first each
// host's tasks and ordinary handlers, then each group of rolling handlers and
// the handlers declared between the groups. If the whole stage is a rolling
// update, it is a single segment.
func (s *Stage) Segments() []Segment {
	segments := []Segment{{Of: map[string]*Part{}}}
	for _, h := range s.Hosts {
		part := &Part{Work: slices.Clone(h.Work)}
		segments[0].Of[h.Name] = part
		if h.Rolling != nil {
			segments[0].Name = h.Rolling.Name
			part.enclose(h.Rolling)
		}
		at := 0
		for _, hd := range h.Handlers {
			name := ""
			if h.Rolling != nil {
				name = h.Rolling.Name
			} else if hd.Rolling != nil {
				name = hd.Rolling.Name
			}
			segments, at = place(segments, at, name)
			segments[at].add(h.Name, hd)
		}
	}
	for _, seg := range segments {
		for _, part := range seg.Of {
			part.owe()
		}
	}
	return segments
}

// place returns the index of the first segment with that name, starting at
// from. It appends a segment if there is none.
func place(segments []Segment, from int, name string) ([]Segment, int) {
	for i := from; i < len(segments); i++ {
		if segments[i].Name == name {
			return segments, i
		}
	}
	return append(segments, Segment{Name: name, Of: map[string]*Part{}}), len(segments)
}

// add appends a handler to the host's part of the segment.
func (s Segment) add(host string, hd *Handler) {
	part := s.Of[host]
	if part == nil {
		part = &Part{}
		s.Of[host] = part
	}
	if part.Rolling == nil && hd.Rolling != nil {
		part.enclose(hd.Rolling)
	}
	part.Work = append(part.Work, Work{Task: Debt{Handler: hd}})
}

// enclose makes p part of a rolling update.
func (p *Part) enclose(r *Rolling) {
	p.Rolling = r
	p.Before, p.After, p.Gate = works(r.Before), works(r.After), works(r.Gate)
	if r.ends() {
		p.Passed = []Work{{Task: Debt{Handler: gate(r)}}}
	}
}

// owe makes every change mark the host's update as unfinished, so that a crash
// cannot skip After and Gate.
func (p *Part) owe() {
	for _, passed := range p.Passed {
		end := passed.Task.(Debt).Handler
		for _, ws := range [][]Work{p.Before, p.Work} {
			for i, w := range ws {
				ws[i].Notify = append(slices.Clone(w.Notify), end)
			}
		}
	}
}

func works(ts []tasks.Task) []Work {
	ws := make([]Work, len(ts))
	for i, t := range ts {
		ws[i].Task = t
	}
	return ws
}

// gateOf is the name prefix of rolling update markers.
const gateOf = "gate of "

func gate(r *Rolling) *Handler { return &Handler{Name: gateOf + r.Name, Action: passed{}} }

// passed is the no-op action that ends a host's rolling update.
type passed struct{}

var _ tasks.Action = passed{}

func (passed) Do() sh.Script   { return ":" }
func (passed) Paid() sh.Script { return "" }
