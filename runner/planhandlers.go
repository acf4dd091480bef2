package runner

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// lacksHandlers reports whether a plan is from a release that needs [program.Build.FewerHandlers].
func lacksHandlers(made plan.Plan) bool { return made.Format >= 1 && made.Format <= 6 }

// callsOf returns the steps of a stage that run a task or a handler in YAML, by host.
func callsOf(stage *recipes.Stage) map[string][]*program.Step {
	calls := map[string][]*program.Step{}
	for host, part := range program.Flatten(program.Unwrap(stage.Handle())).Parts {
		for s := range program.Walk(part.Work...) {
			if s.Flow != nil && s.Flow.Call != nil && s.Flow.Call.Frame != nil {
				calls[host] = append(calls[host], s)
			}
		}
	}
	return calls
}

func hasYAML(stage *recipes.Stage) bool { return len(callsOf(stage)) > 0 }

// withHandlersInYAML adds the handlers that such a plan lacks. They wait on the hosts with a task that is free to
// notify them.
func (j *Job) withHandlersInYAML(held []plan.Task) []plan.Task {
	free := map[string]bool{}
	listed := map[[3]string]bool{}
	for _, t := range held {
		free[t.Host] = free[t.Host] || t.Result == report.Waiting || t.Provisional
		step, _, _ := strings.Cut(t.ID, "[") // a loop has an entry for each item
		listed[[3]string{t.Host, t.Stage, step}] = true
	}
	all := slices.Clone(held)
	secrets := j.Secrets()
	for _, stage := range j.play.Stages {
		name := Mask(stage.Name, secrets...)
		for host, calls := range callsOf(stage) {
			for _, s := range calls {
				m, isHandler := s.Flow.Call.StandIn.(program.Marker)
				if isHandler && free[host] && !listed[[3]string{host, name, s.ID}] {
					all = append(all, plan.Task{Host: host, Stage: name, Task: m.Name, ID: s.ID, Result: report.Waiting})
				}
			}
		}
	}
	return all
}
