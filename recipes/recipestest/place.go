package recipestest

import (
	"iter"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// place is a step and a host that it is probed on.
type place struct {
	at
	task tasks.Task // nil where the source of a deferred task runs
}

// places returns where a step is probed. For a deferred task, that is every queried
// host, and its own host for Unless.
func places(host string, s *program.Step) (all []place) {
	task, on := s.Task, hostOf(host, s)
	if s.Flow != nil && s.Flow.Call != nil {
		task = s.Flow.Call.StandIn
	}
	if q := s.Query; q != nil {
		task = q.Unless
		for _, in := range q.From {
			all = append(all, place{probeAt(in.Name, q.Source), nil})
		}
	}
	if task != nil {
		all = append(all, place{probeAt(on, task.Probe()), task})
	}
	return all
}

// hostOf returns the host that runs a step.
func hostOf(owner string, s *program.Step) string {
	if s.On != nil {
		return s.On.Name
	}
	return owner
}

// workOf returns the places of a play's steps, by host and title.
func workOf(play *recipes.Play) map[[2]string][]place {
	work := map[[2]string][]place{}
	for host, part := range partsOf(play) {
		for s := range stepsOf(part) {
			for _, p := range places(host, s) {
				key := [2]string{host, s.Title}
				work[key] = append(work[key], p)
			}
		}
	}
	return work
}

// repeatsOf returns the steps that only verify an earlier one again, by stage, host and ID.
func repeatsOf(play *recipes.Play) map[[3]string]bool {
	repeats := map[[3]string]bool{}
	for _, stage := range play.Stages {
		for _, seg := range program.Unwrap(stage.Handle()) {
			for host, part := range seg.Parts {
				for s := range stepsOf(part) {
					if s.Repeat {
						repeats[[3]string{stage.Name, host, s.ID}] = true
					}
				}
			}
		}
	}
	return repeats
}

// partsOf yields the parts of a play in order, each with its host.
func partsOf(play *recipes.Play) iter.Seq2[string, *program.Part] {
	return func(yield func(string, *program.Part) bool) {
		for _, s := range play.Stages {
			for _, seg := range program.Unwrap(s.Handle()) {
				for _, h := range s.Hosts {
					if part := seg.Parts[h.Name]; part != nil && !yield(h.Name, part) {
						return
					}
				}
			}
		}
	}
}

func stepsOf(p *program.Part) iter.Seq[*program.Step] {
	return program.Walk(slices.Concat(p.Work, p.End, p.Before, p.After, p.Gate)...)
}
