package program

import (
	"context"

	"github.com/hrun-dev/hrun/tasks"
)

// Call is a [Flow] that stands for one task of a recipe, with that task's options, handlers and
// result. It starts in the recipe's account, and stays there unless the task asks for root.
type Call struct {
	// Run takes the place of the flow's. Known is false if a check cannot tell the result, of
	// which the engine sets Changed and Err.
	Run func(ctx context.Context, d Driver, s *Step) (r Result, known bool, err error)

	StandIn tasks.Task // for a simulation
}

type outputsKey struct{}

// WithOutputs returns the context of a simulation, in which a [Call] prints what the function returns.
func WithOutputs(ctx context.Context, output func(host, title string) string) context.Context {
	return context.WithValue(ctx, outputsKey{}, output)
}

// Outputs returns the function of [WithOutputs], or nil if the run is real.
func Outputs(ctx context.Context) func(host, title string) string {
	output, _ := ctx.Value(outputsKey{}).(func(host, title string) string)
	return output
}
