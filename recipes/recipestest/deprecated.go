package recipestest

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

// Imagine is another name for [Simulate].
//
// Deprecated: Use [Simulate].
func Imagine(t testing.TB, play *recipes.Play) *World {
	t.Helper()
	return Simulate(t, play)
}

// ImagineAfter is another name for [SimulateAfter].
//
// Deprecated: Use [SimulateAfter].
func ImagineAfter(t testing.TB, earlier, play *recipes.Play) *World {
	t.Helper()
	return SimulateAfter(t, earlier, play)
}

// Owed is another name for [World.Pending].
//
// Deprecated: Use [World.Pending].
func (w *World) Owed(host string) []string { return w.Pending(host) }
