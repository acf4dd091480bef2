package interp

import (
	"context"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Caller is what the command line adds to a run. It travels in the context, because a run
// may start deep inside a user's recipe. Any field may be nil. What comes out of a run goes
// to its observer; see package observe.
type Caller struct {
	// Play is run instead of a playbook's file.
	Play *value.Node

	// Replace maps the directories of roles to others that stand in for them.
	Replace map[string]string

	// Secrets is called whenever a playbook or a role is read, and returns texts to mask.
	Secrets func() []string
}

type callerKey struct{}

// WithCaller returns a context for the runs of a caller.
func WithCaller(ctx context.Context, c Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

func (r *Run) caller() (c Caller) {
	if ctx := r.options.Context; ctx != nil {
		c, _ = ctx.Value(callerKey{}).(Caller)
	}
	return c
}

// Playbook returns the plays of a file, or the caller's play.
func (r *Run) Playbook(file string) ([]*project.Play, error) {
	if play := r.caller().Play; play != nil {
		return r.Loader.Inline(*play)
	}
	return r.Loader.Playbook(file)
}

func (r *Run) concealCallerSecrets() {
	if secrets := r.caller().Secrets; secrets != nil {
		for _, secret := range secrets() {
			r.conceal(secret)
		}
	}
}
