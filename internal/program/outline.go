package program

import (
	"context"
	"encoding/json"

	"github.com/hrun-dev/hrun/internal/identity"
)

// Outline gives the runner the work of a play as data, so that it can compare two builds.
type Outline struct {
	Steps func(stage int) []identity.Step

	Repeats bool // it has a step with [Step.Repeat]
}

// OutlineOf returns the outline of the play that has a context. It has no steps unless the play has set them.
func OutlineOf(ctx context.Context) *Outline {
	return PerBuild(ctx, struct{}{}, func() *Outline { return &Outline{Steps: func(int) []identity.Step { return nil }} })
}

// Between returns the steps of the stages from one index up to another.
func (o *Outline) Between(from, to int) (all []identity.Step) {
	for i := from; i < to; i++ {
		all = append(all, o.Steps(i)...)
	}
	return all
}

// Past is what has run before a build. Only facts get from the engine to a build, so it travels as one.
type Past struct {
	Stages int
	Prints map[string][]identity.Print // by host
}

// The place of a [Past] among the facts. No host has an empty name.
const (
	PastHost = ""
	PastFact = "past"
)

// Fact returns the text of that fact.
func (p Past) Fact() string {
	text, _ := json.Marshal(p) // of plain values
	return string(text)
}

// PastOf returns the zero value if no stage has run.
func PastOf(facts map[string]map[string]string) (p Past) {
	if text := facts[PastHost][PastFact]; text != "" {
		_ = json.Unmarshal([]byte(text), &p) // it is from Fact
	}
	return p
}
