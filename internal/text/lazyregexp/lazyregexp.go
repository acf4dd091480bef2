// Package lazyregexp declares constant regular expressions that are compiled on first use,
// so that a command does not pay at start-up for those that it never needs.
package lazyregexp

import (
	"regexp"
	"sync"
)

// New returns a function that returns the compiled pattern, and panics if it is invalid.
// The function is safe for concurrent use.
func New(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}
