package input

import "context"

// Watch observes the files read and programs run under a context. Either function may be
// nil, and both may be called concurrently.
type Watch struct {
	File    func(path string, data []byte) // after an inventory, or a file of its variables, was read
	Program func(args []string) error      // before a program runs; an error prevents it
}

type watchKey struct{}

// WithWatch returns a context that carries the watch.
func WithWatch(ctx context.Context, w Watch) context.Context {
	return context.WithValue(ctx, watchKey{}, w)
}

// WatchOf returns the watch that the context carries, or the zero value.
func WatchOf(ctx context.Context) Watch {
	w, _ := ctx.Value(watchKey{}).(Watch)
	return w
}

// WithWatchOf returns ctx with the watch of another context, if that has one.
func WithWatchOf(ctx, other context.Context) context.Context {
	if w, ok := other.Value(watchKey{}).(Watch); ok {
		return WithWatch(ctx, w)
	}
	return ctx
}
