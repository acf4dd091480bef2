// Package waittest lets a test wait for what another process does.
package waittest

import (
	"testing"
	"time"
)

// Limit is the timeout for anything that should happen at once. A busy machine stays far below
// it, and only a failing test waits for that long.
const Limit = 2 * time.Minute

// Until returns once the condition holds, and fails the test after [Limit].
func Until(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(Limit); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}
