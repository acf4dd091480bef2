package program

import (
	"context"

	"github.com/hrun-dev/hrun/tasks"
)

// HandlerTie says that some handlers of a host are only safe together with a task. If tags leave that out, they
// stay pending.
type HandlerTie struct {
	Task   string // its title
	Covers func(tasks.Action) bool
}

type handlerTies map[any][]HandlerTie // by host

func tiesOf(ctx context.Context) handlerTies {
	return PerBuild(ctx, struct{}{}, func() handlerTies { return handlerTies{} })
}

// TieHandlers adds a tie to a host of the running build.
func TieHandlers[H any](ctx context.Context, host *H, tie HandlerTie) {
	all := tiesOf(ctx)
	all[host] = append(all[host], tie)
}

// HandlerTies returns those of a host.
func HandlerTies[H any](ctx context.Context, host *H) []HandlerTie { return tiesOf(ctx)[host] }
