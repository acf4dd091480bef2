package scope

import (
	"context"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// Walk is the place in a playbook at which a host has reached a Go role. Its variables replace
// the inventory's, and it has only the facts that the playbook has gathered.
type Walk struct {
	Run *vars.Run

	// View returns the variables there, with the role's own.
	View func(vars.Ranked) *vars.View

	// Bound is told of the fields of each struct before it is bound.
	Bound func([]decode.FlatField)

	// Rendered is told of the text of each template. It may be nil.
	Rendered func(text string)

	// Lenient says that the role runs only to show its handlers and tags, so Bind must not end it.
	Lenient bool
}

type walkKey struct{}

// In returns a context for building the role's play.
func (w *Walk) In(ctx context.Context) context.Context { return context.WithValue(ctx, walkKey{}, w) }

func walkOf(ctx context.Context) *Walk {
	w, _ := ctx.Value(walkKey{}).(*Walk)
	return w
}
