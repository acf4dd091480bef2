package program

import (
	"context"
	"sync"
)

// Previews finds the steps that a function of After has added for a made-up result, and then never again. The
// function keeps some state outside its build, so the run has lost those steps. It is safe for concurrent use.
type Previews struct {
	mu   sync.Mutex
	lost map[addedStep]bool // false once a real result or a second call has added the step
}

// addedStep tells apart the steps that a helper adds from one line.
type addedStep struct {
	function, line Caller
	number         int
}

// PreviewsOf returns those of the job that a build belongs to.
func PreviewsOf(ctx context.Context) *Previews {
	return PerJob(ctx, struct{}{}, func() *Previews { return &Previews{lost: map[addedStep]bool{}} })
}

// Note takes the steps of one call. It reports whether a made-up result has given any for the first time. The
// function must then get that result again.
func (p *Previews) Note(function Caller, steps []Caller, madeUp bool) (first bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	count := map[Caller]int{}
	for _, line := range steps {
		count[line]++
		step := addedStep{function, line, count[line]}
		_, seen := p.lost[step]
		p.lost[step] = madeUp && !seen
		first = first || p.lost[step]
	}
	return first
}

// Lost returns one of the steps, or the zero value.
func (p *Previews) Lost() Caller {
	p.mu.Lock()
	defer p.mu.Unlock()
	for step, lost := range p.lost {
		if lost && step.line != 0 {
			return step.line
		}
	}
	return 0
}
