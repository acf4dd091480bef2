package schedule

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// segment is a part of a stage that all hosts finish before any starts the next.
type segment struct {
	parts   map[*converge.Host]*converge.Part
	rolling bool
	batches program.Batches // of a rolling update; nil if no host takes part in it
	maxFail program.Limit
}

// newStage applies the run's defaults to a stage, and hands its work to the hosts.
func newStage(s *Scheduler, spec *recipes.Stage) *stage {
	st := &stage{scheduler: s, fleet: s.Fleet, spec: spec, batches: spec.Serial, maxFail: spec.MaxFail, creates: spec.Creates}
	if s.names == nil {
		s.names = map[string]int{}
	}
	st.namesakes = s.names[spec.Name]
	s.names[spec.Name]++
	segments := program.Unwrap(spec.Handle())
	switch {
	case spec.ReadOnly():
		st.batches, st.creates, segments = nil, nil, []program.Segment{program.Flatten(segments)}
	case spec.Once:
		st.batches = nil
	case len(st.batches) == 0 && !spec.Rolls(): // a rolling update has its own order
		st.batches = s.Serial
	}
	if !st.maxFail.IsSet() {
		st.maxFail = s.MaxFail
	}
	if !st.maxFail.IsSet() && len(st.batches) > 0 {
		st.maxFail = recipes.Hosts(0)
	}
	for _, rh := range spec.Hosts {
		if s.Fleet.Selected(rh.Name) {
			h := s.Fleet.Host(rh.Host)
			st.hosts = append(st.hosts, h)
			if !spec.ReadOnly() {
				h.Lock.Cover(rh.Connection.Scope)
			}
		}
	}
	for _, seg := range segments {
		st.segments, st.late = append(st.segments, newSegment(st, seg)), seg.Late
	}
	return st
}

func newSegment(st *stage, spec program.Segment) segment {
	seg := segment{rolling: spec.Rolling, parts: map[*converge.Host]*converge.Part{}}
	for i, h := range st.hosts {
		part := cmp.Or(spec.Parts[h.Name], &program.Part{})
		if seg.batches == nil {
			seg.batches, seg.maxFail = part.Batches, part.MaxFail
		}
		seg.parts[h] = h.Add(st.spec.Name, st.namesakes, *part, st.spec.Once && i > 0)
	}
	seg.maxFail = cmp.Or[program.Limit](seg.maxFail, recipes.Hosts(0))
	return seg
}

// addLateHosts gives the stage its hosts, if they are only known now, and reports whether any is new.
func (st *stage) addLateHosts() (joined bool) {
	if st.late == nil || st.stopped() {
		return false
	}
	roster, err := st.late.Flow.Roster()
	if err != nil {
		st.scheduler.err, st.scheduler.stopped = err, true
		return false
	}
	st.hosts = nil
	for _, in := range roster {
		if !st.fleet.Selected(in.Name) {
			continue
		}
		h, parts := st.fleet.Host(in), st.segments[0].parts
		st.hosts = append(st.hosts, h)
		if parts[h] == nil {
			h.Lock.Cover(in.Connection.Scope)
			parts[h], joined = h.Add(st.spec.Name, st.namesakes, program.Part{Work: []*program.Step{st.late}}, false), true
		}
	}
	return joined
}

// withdraw undoes [newStage].
func withdraw(stages []*stage) {
	for _, st := range stages {
		st.scheduler.names[st.spec.Name]--
		for _, seg := range st.segments {
			for _, part := range seg.parts {
				part.Withdraw()
			}
		}
	}
}
