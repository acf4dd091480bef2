package handlerid

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A filter leaves out causes, so a fixed action would look like a namesake to a run with other tags or stages. A
// filtered run therefore also has the ID that a full run would.

// withoutFilter returns the work of a marker in a full run, and the first part that declares it. That is nil if
// the run has no filter.
func (work Work) withoutFilter(marker string) (Work, *program.Part) {
	if work.Unfiltered == nil {
		return work, nil
	}
	stages := work.Unfiltered()
	for i, stage := range stages {
		for _, part := range stage.Parts {
			caller, declares := declarationIn(part, marker)
			if declares && !stage.ReadOnly {
				whole := Work{Home: stage.Name, Caller: caller, Setting: work.Setting, Titles: part.Titles}
				whole.addSteps(stages[i:])
				return whole, part
			}
		}
	}
	return work, nil
}

func (work *Work) addSteps(stages []program.HostStage) {
	to := &work.Stage
	for _, stage := range stages {
		if stage.Name != work.Home {
			to = &work.Later
		}
		for _, part := range stage.Parts {
			*to = append(*to, part.Work...)
		}
	}
}

func declarationIn(part *program.Part, marker string) (_ program.Caller, found bool) {
	hasMarker := func(s *program.Step) bool {
		if s.Flow != nil && s.Flow.Call != nil {
			standIn, isHandler := s.Flow.Call.StandIn.(program.Marker)
			return isHandler && standIn.Name == marker
		}
		return s.Marker != nil && s.Marker.Name == marker
	}
	if i := slices.IndexFunc(part.Work, hasMarker); i >= 0 {
		return part.Work[i].Caller, true
	}
	return part.Caller, slices.ContainsFunc(part.End, hasMarker)
}
