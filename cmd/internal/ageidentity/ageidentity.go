// Package ageidentity hands the age identity, once it has been taken out of the environment, to
// the commands of a process that runs several.
package ageidentity

import "context"

type key struct{}

// With returns a context for commands that use this identity.
func With(ctx context.Context, identity string) context.Context {
	return context.WithValue(ctx, key{}, identity)
}

// Of returns the argument of [With], or "".
func Of(ctx context.Context) string {
	identity, _ := ctx.Value(key{}).(string)
	return identity
}
