package schedule

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// segment is a part of a stage that all hosts finish before any starts the next.
type segment struct {
	parts   map[*converge.Host]*converge.Part
	rolling bool
	batches recipes.Batches // of a rolling update
	maxFail recipes.Size    // of a rolling update; the zero value means none
}

// newStage applies the run's defaults to a stage, and hands its work to the hosts.
func newStage(s *Scheduler, spec *recipes.Stage) *stage {
	st := &stage{scheduler: s, fleet: s.Fleet, spec: spec, batches: spec.Serial, maxFail: spec.MaxFail, creates: spec.Creates}
	segments := spec.Segments()
	switch {
	case spec.Survey:
		st.batches, st.creates, segments = nil, nil, flatten(segments)
	case spec.Once:
		st.batches = nil
	case len(st.batches) == 0 && !spec.Rolls(): // a rolling update has its own order
		st.batches = s.Serial
	}
	if !st.maxFail.Said() {
		st.maxFail = s.MaxFail
	}
	if !st.maxFail.Said() && len(st.batches) > 0 {
		st.maxFail = recipes.Hosts(0)
	}
	for _, rh := range spec.Hosts {
		if s.Fleet.Selected(rh.Name) {
			h := s.Fleet.Host(rh.Host)
			if st.hosts = append(st.hosts, h); !spec.Survey {
				h.Lock.Cover(rh.Connection.Scope)
			}
		}
	}
	for _, seg := range segments {
		st.segments = append(st.segments, newSegment(st, seg))
	}
	return st
}

func newSegment(st *stage, spec recipes.Segment) segment {
	seg := segment{rolling: spec.Name != "", parts: map[*converge.Host]*converge.Part{}}
	for i, h := range st.hosts {
		part := cmp.Or(spec.Of[h.Name], &recipes.Part{})
		if r := part.Rolling; r != nil && seg.batches == nil {
			if seg.batches, seg.maxFail = r.Serial, r.MaxFail; len(seg.batches) == 0 {
				seg.batches = recipes.Batches{recipes.Hosts(1)}
			}
		}
		seg.parts[h] = h.Add(st.spec.Name, *part, st.spec.Once && i > 0)
	}
	return seg
}

// flatten returns one segment with all that a read-only stage evaluates: tasks and
// pending handlers, but not the steps around a rolling update.
func flatten(segments []recipes.Segment) []recipes.Segment {
	parts := map[string]*recipes.Part{}
	for _, seg := range segments {
		for host, part := range seg.Of {
			parts[host] = cmp.Or(parts[host], &recipes.Part{})
			parts[host].Work = slices.Concat(parts[host].Work, part.Work, part.Passed)
		}
	}
	return []recipes.Segment{{Of: parts}}
}
