package labtest

import (
	"testing"
	"time"
)

// Await polls until a condition holds. If it does not within the limit, the test ends
// with what was seen last.
func Await(t testing.TB, limit time.Duration, what string, holds func() (seen string, done bool)) {
	t.Helper()
	for began := time.Now(); ; time.Sleep(500 * time.Millisecond) {
		seen, done := holds()
		if done {
			t.Logf("%s: after %v", what, time.Since(began).Round(100*time.Millisecond))
			return
		}
		if time.Since(began) > limit {
			t.Fatalf("timed out after %v: %s\n%s", limit, what, seen)
		}
	}
}

// Eventually is like [Lab.On], but repeats the script until it succeeds.
func (l *Lab) Eventually(t testing.TB, machine, script string) (out string) {
	t.Helper()
	Await(t, 2*time.Minute, machine+": "+script, func() (string, bool) {
		var err error
		out, err = l.Try(t, machine, script)
		return out, err == nil
	})
	return out
}
