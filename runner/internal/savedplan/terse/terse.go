// Package terse removes the mode and owner of a new file, and the owner of a new
// directory, from a diff. Digests and older saved plans do not have them.
package terse

import (
	"slices"
	"strings"
)

// Want returns a step's desired value without these details, and false if the step shows
// nothing else.
func Want(field, was, want string) (string, bool) {
	switch {
	case was == "none" && slices.Contains(strings.Fields(field), "mode"):
		mode, _, _ := strings.Cut(want, ", owner ")
		return want, strings.Trim(mode, "01234567") != ""
	case was == "absent" && strings.HasPrefix(want, "present, mode "):
		want, _, _ = strings.Cut(want, ", owner ")
	}
	return want, true
}
