// Package latework notes whether a job has a function of the user's that chooses tasks during the run, as those
// of After and of deferred tasks do.
//
// A call only shows the tasks for one result, and the source does not show the values that the function uses.
// The tasks may also be delegated. So while a job has such a function, any path on any host may still be managed.
package latework

import (
	"context"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
)

type functions struct {
	mu    sync.Mutex // hosts build their Go roles at the same time
	first string
}

func of(ctx context.Context) *functions {
	return program.PerJob(ctx, struct{}{}, func() *functions { return &functions{} })
}

// Note takes the context of a build, and the words by which a warning names the function.
func Note(ctx context.Context, function string) {
	f := of(ctx)
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.first == "" || function < f.first { // so that each run names the same one
		f.first = function
	}
}

// Function returns one of those that the builds of a job have noted, or "".
func Function(ctx context.Context) string {
	f := of(ctx)
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.first
}
