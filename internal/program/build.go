package program

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// ErrIncomplete is recorded for a host whose role has used a value that depends on an unknown
// fact. The build drops it with the host's work, and with the later errors that may follow from it.
var ErrIncomplete = errors.New("a fact has yet to be gathered; return this error as it is, or wrap it with %w")

// ErrGuessed is an [ErrIncomplete] after which the role has continued with a zero value. Any later
// error may follow from that, and so may a panic.
var ErrGuessed = fmt.Errorf("%w", ErrIncomplete)

// InputError is an error in a variable or a template, which [ErrIncomplete] cannot have caused.
type InputError struct{ Err error }

func (e *InputError) Error() string { return e.Err.Error() }
func (e *InputError) Unwrap() error { return e.Err }

type buildKey struct{}

// WithBuild returns a context for one build of a play, in which [PerBuild] keeps its values.
func WithBuild(ctx context.Context) context.Context {
	return context.WithValue(ctx, buildKey{}, &sync.Map{})
}

type builtKey struct{}

// EndBuild notes that the play is built, so that all further work is added during its run.
func EndBuild(ctx context.Context) {
	if all, ok := ctx.Value(buildKey{}).(*sync.Map); ok {
		all.Store(builtKey{}, true)
	}
}

// Built reports whether [EndBuild] was called.
func Built(ctx context.Context) (built bool) {
	if all, ok := ctx.Value(buildKey{}).(*sync.Map); ok {
		_, built = all.Load(builtKey{})
	}
	return built
}

type reopenedKey struct{ host any }

// Reopen lets a host take more work after [EndBuild], until done is called.
func Reopen[H any](ctx context.Context, host *H) (done func()) {
	all, ok := ctx.Value(buildKey{}).(*sync.Map)
	if !ok {
		return func() {}
	}
	all.Store(reopenedKey{host}, true)
	return func() { all.Delete(reopenedKey{host}) }
}

// Closed reports whether a host takes no more work, so that its errors and secrets would be lost.
func Closed[H any](ctx context.Context, host *H) bool {
	if !Built(ctx) {
		return false
	}
	_, reopened := ctx.Value(buildKey{}).(*sync.Map).Load(reopenedKey{host})
	return !reopened
}

// PerBuild returns the value of type T that a build has for a key, and creates it on first use.
// It lets the hosts share what is costly to set up.
func PerBuild[T any, K comparable](ctx context.Context, key K, create func() T) T {
	all, ok := ctx.Value(buildKey{}).(*sync.Map)
	if !ok {
		return create()
	}
	type typed struct {
		key K
		_   *T
	}
	get, _ := all.LoadOrStore(typed{key: key}, sync.OnceValue(create))
	return get.(func() T)()
}
