// Package newlogin tells a transport that a connection or a shell must not use a login that it shares
// with others, such as a master connection of ssh.
package newlogin

import "context"

type key struct{}

// Require returns a context that asks for a new login.
func Require(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Required reports whether the context comes from [Require].
func Required(ctx context.Context) bool { return ctx.Value(key{}) != nil }

type warnKey struct{}

// WithWarning returns a context in which [Warn] calls warn.
func WithWarning(ctx context.Context, warn func(error)) context.Context {
	return context.WithValue(ctx, warnKey{}, warn)
}

// Warn reports that a shell uses the shared login after all, because a new one has failed.
func Warn(ctx context.Context, cause error) {
	if warn, ok := ctx.Value(warnKey{}).(func(error)); ok {
		warn(cause)
	}
}
