package program

import "context"

type listingKey struct{}

// WithListing returns a context for building a play whose hosts, tasks or tags are only listed.
func WithListing(ctx context.Context) context.Context {
	return context.WithValue(ctx, listingKey{}, true)
}

// Listing reports whether the context comes from [WithListing].
func Listing(ctx context.Context) bool { return ctx.Value(listingKey{}) != nil }
