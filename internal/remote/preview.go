package remote

import "context"

type previewKey struct{}

// WithPreview returns the context of the check that comes before a question about destructive
// changes.
func WithPreview(ctx context.Context) context.Context {
	return context.WithValue(ctx, previewKey{}, true)
}

// IsPreview tells [Client.Start] that the real run only starts if this one is followed to its end.
func IsPreview(ctx context.Context) bool { return ctx.Value(previewKey{}) != nil }
