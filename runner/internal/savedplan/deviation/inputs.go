package deviation

import (
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/plan"
)

// Input returns nil if the run may use an input that differs from the plan. In messages, the input takes
// the place of a task.
func (g *Gate) Input(s planinput.Surprise) error {
	t := plan.Task{Host: s.Host, Stage: s.Stage, Task: s.Input}
	if t.Host == "" {
		t.Host = "all hosts"
	}
	stale := &plan.StaleError{Differences: []plan.Difference{{Now: &t}}, Inputs: []string{s.Input + " " + s.How}, Underway: true}
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.ask(stale) {
		return &fault.RefusedError{Err: refusal{error: stale, audience: g.audience}}
	}
	g.accepted = append(g.accepted, Surprise{t, "it " + s.How})
	return nil
}
