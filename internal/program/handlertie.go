package program

import (
	"context"

	"github.com/hrun-dev/hrun/tasks"
)

// HandlerTie says that some handlers of a host are only safe together with a task, in any stage. If a filter leaves
// that out, they stay pending.
type HandlerTie struct {
	Host   string
	Task   string // its title
	Covers func(tasks.Action) bool
	Why    string // completes "the handler does not run, since"
}

type handlerTies struct{ all []HandlerTie }

func tiesOf(ctx context.Context) *handlerTies {
	return PerBuild(ctx, struct{}{}, func() *handlerTies { return &handlerTies{} })
}

// TieHandlers adds a tie to the running build.
func TieHandlers(ctx context.Context, tie HandlerTie) {
	ties := tiesOf(ctx)
	ties.all = append(ties.all, tie)
}

// HandlerTies returns those of the running build.
func HandlerTies(ctx context.Context) []HandlerTie { return tiesOf(ctx).all }
