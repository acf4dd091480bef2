// Package secret recognizes and collects secrets.
package secret

import (
	"slices"
	"sync"
)

// Set is a growing set of secrets. The zero value is empty. It is safe for concurrent use.
type Set struct {
	mu     sync.Mutex
	values []string
	has    map[string]bool
}

// Add adds a secret, unless it is empty.
func (s *Set) Add(secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if secret == "" || s.has[secret] {
		return
	}
	if s.has == nil {
		s.has = map[string]bool{}
	}
	s.has[secret], s.values = true, append(s.values, secret)
}

// All returns the secrets in the order in which they were added.
func (s *Set) All() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.values)
}
