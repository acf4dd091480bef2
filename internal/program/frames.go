package program

import (
	"slices"
	"strings"
)

// Module begins the name of each of hrun's functions.
const Module = "github.com/hrun-dev/hrun/"

// RecipeFrames shortens the stack of a panic, which has two lines for each frame, to the place of the
// panic and the user's own code that package recipes has called. It returns "" if there is no such code.
func RecipeFrames(stack string) string {
	var kept, own string
	found := false
	for lines := range slices.Chunk(slices.Collect(strings.Lines(stack)), 2) {
		function, frame := lines[0], strings.Join(lines, "")
		switch {
		case !IsOwn(function):
			kept += frame
			found = found || !isStandard(function)
		case kept == "":
			kept = frame
		case found && strings.HasPrefix(function, Module+"recipes."):
			own = kept
		}
	}
	return own
}

// IsOwn reports whether a frame is from hrun, but not from an example or a test.
func IsOwn(function string) bool {
	name, inModule := strings.CutPrefix(function, Module)
	return inModule && !strings.HasPrefix(name, "examples/") && !strings.Contains(name, "_test.")
}

// isStandard reports whether a frame is from a part of Go's library that hrun calls during a build.
func isStandard(function string) bool {
	pkg, _, _ := strings.Cut(function, ".")
	return slices.Contains([]string{"slices", "maps", "sort", "sync", "reflect", "strings", "fmt", "iter", "regexp"}, pkg)
}
