package module

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/hosttask"
)

// Unsupported is like [Args.Invalid], for an error of [Unsupportedf].
func (a *Args) Unsupported(format string, args ...any) {
	a.err = cmp.Or(a.err, Unsupportedf(format, args...))
}

// Unsupportedf is [hosttask.Unsupportedf].
func Unsupportedf(format string, args ...any) error { return hosttask.Unsupportedf(format, args...) }

// IsUnsupported is [hosttask.IsUnsupported].
func IsUnsupported(err error) bool { return hosttask.IsUnsupported(err) }
