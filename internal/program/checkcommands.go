package program

import "context"

type checkCommandsKey struct{}

// WithCheckCommands returns a context for building a play whose playbooks and Ansible roles all
// behave as if their field CheckCommands were set.
func WithCheckCommands(ctx context.Context) context.Context {
	return context.WithValue(ctx, checkCommandsKey{}, true)
}

// CheckCommands reports whether the context comes from [WithCheckCommands].
func CheckCommands(ctx context.Context) bool { return ctx.Value(checkCommandsKey{}) != nil }
