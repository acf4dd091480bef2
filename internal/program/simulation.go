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
