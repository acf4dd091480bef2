package program

import (
	"context"
	"sync"
)

type perBuildKey struct{}

// StartBuild returns a context for one build of a play, in which [PerBuild] keeps its values.
func StartBuild(ctx context.Context) context.Context {
	return context.WithValue(ctx, perBuildKey{}, &sync.Map{})
}

type builtKey struct{}

// EndBuild notes that the play is built, so that all further work is added during its run.
func EndBuild(ctx context.Context) {
	if all, ok := ctx.Value(perBuildKey{}).(*sync.Map); ok {
		all.Store(builtKey{}, true)
	}
}

// Built reports whether [EndBuild] was called.
func Built(ctx context.Context) (built bool) {
	if all, ok := ctx.Value(perBuildKey{}).(*sync.Map); ok {
		_, built = all.Load(builtKey{})
	}
	return built
}

type reopenedKey struct{ host any }

// Reopen lets a host take more work after [EndBuild], until done is called.
func Reopen[H any](ctx context.Context, host *H) (done func()) {
	all, ok := ctx.Value(perBuildKey{}).(*sync.Map)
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
	_, reopened := ctx.Value(perBuildKey{}).(*sync.Map).Load(reopenedKey{host})
	return !reopened
}

// PerBuild returns the value of type T that a build has for a key, and creates it on first use.
// It lets the hosts share what is costly to set up.
func PerBuild[T any, K comparable](ctx context.Context, key K, create func() T) T {
	all, ok := ctx.Value(perBuildKey{}).(*sync.Map)
	if !ok {
		return create()
	}
	return once(all, key, create)
}

// PerJob is like [PerBuild], but the builds of a job share the value.
func PerJob[T any, K comparable](ctx context.Context, key K, create func() T) T {
	all := BuildOf(ctx).JobValues
	if all == nil {
		return PerBuild(ctx, key, create)
	}
	return once(all, key, create)
}

func once[T any, K comparable](all *sync.Map, key K, create func() T) T {
	type typed struct {
		key K
		_   *T
	}
	get, _ := all.LoadOrStore(typed{key: key}, sync.OnceValue(create))
	return get.(func() T)()
}
