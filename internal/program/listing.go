package program

import "context"

type listingKey struct{}

// WithListing returns a context for building a play whose hosts, tasks or tags are only listed.
func WithListing(ctx context.Context) context.Context {
	return context.WithValue(ctx, listingKey{}, true)
}

// Listing reports whether the context comes from [WithListing].
func Listing(ctx context.Context) bool { return ctx.Value(listingKey{}) != nil }

type assumedKey struct{}

// WithAssumptions returns a context for a listing in which made-up values may stand for unknown
// facts. [Assume] sets made.
func WithAssumptions(ctx context.Context, made *bool) context.Context {
	return context.WithValue(ctx, assumedKey{}, made)
}

// Assume reports whether the caller may make up a fact, and notes that it does.
func Assume(ctx context.Context) bool {
	made, may := ctx.Value(assumedKey{}).(*bool)
	if may {
		*made = true
	}
	return may
}

// Assumed reports whether [Assume] has returned true for the context.
func Assumed(ctx context.Context) bool {
	made, may := ctx.Value(assumedKey{}).(*bool)
	return may && *made
}

type syntaxCheckKey struct{}

// WithSyntaxCheck returns a context for building a play only to find its mistakes.
func WithSyntaxCheck(ctx context.Context) context.Context {
	return context.WithValue(ctx, syntaxCheckKey{}, true)
}

// SyntaxCheck reports whether the context comes from [WithSyntaxCheck].
func SyntaxCheck(ctx context.Context) bool { return ctx.Value(syntaxCheckKey{}) != nil }
