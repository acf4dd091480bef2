package program

import "context"

// Rebuild builds a play of type P again, given the results of its earlier stages as facts, by host
// and name.
type Rebuild[P any] func(results map[string]map[string]string) (P, error)

type rebuildKey struct{}

// WithRebuild returns a context for a play that a test simulates.
func WithRebuild[P any](ctx context.Context, r Rebuild[P]) context.Context {
	return context.WithValue(ctx, rebuildKey{}, r)
}

// RebuildOf returns the function of [WithRebuild], or nil.
func RebuildOf[P any](ctx context.Context) Rebuild[P] {
	r, _ := ctx.Value(rebuildKey{}).(Rebuild[P])
	return r
}

type simulatedKey struct{}

// WithSimulated returns a context for building a play that a test simulates, with the facts that it has
// given, by host and name.
func WithSimulated(ctx context.Context, known map[string]map[string]string) context.Context {
	return context.WithValue(ctx, simulatedKey{}, known)
}

// Simulated returns the facts of [WithSimulated], and whether the context is from that.
func Simulated(ctx context.Context) (known map[string]map[string]string, ok bool) {
	known, ok = ctx.Value(simulatedKey{}).(map[string]map[string]string)
	return known, ok
}
