// Package newlogin tells a transport that a connection or a shell must not use a login that it shares
// with others, such as a master connection of ssh.
package newlogin

import "context"

type key struct{}

// Require returns a context that asks for a new login.
func Require(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Required reports whether the context comes from [Require].
func Required(ctx context.Context) bool { return ctx.Value(key{}) != nil }
