// Package subpath tells whether one slash-separated path lies in another. It compares the text, so callers clean
// the paths and resolve links as they need. A directory may end with a slash, and an empty one is the root.
package subpath

import "strings"

// Cut returns the part of a path that follows a directory. If the path is not [Below] that, it returns the whole path
// and false.
func Cut(path, dir string) (rest string, found bool) {
	rest, found = strings.CutPrefix(path, strings.TrimSuffix(dir, "/"))
	if !found || len(rest) < 2 || rest[0] != '/' {
		return path, false
	}
	return rest[1:], true
}

// Below reports whether a path is in a directory, at any depth. No directory is below itself.
func Below(path, dir string) bool {
	_, found := Cut(path, dir)
	return found
}

// Within reports whether a path is a directory or is [Below] it.
func Within(path, dir string) bool {
	rest, found := strings.CutPrefix(path, strings.TrimSuffix(dir, "/"))
	return found && (rest == "" || rest[0] == '/')
}
