package stepid

import (
	"testing"
	"time"
)

func TestClockExplainsOnlyItsOwnMinutes(t *testing.T) {
	since := time.Date(2027, 1, 9, 14, 15, 50, 0, time.UTC)
	clock := NewClock(since, since.Add(time.Minute))
	for old, want := range map[string]bool{"log-202701091415": true, "log-202701081100": false, "app-202701091415": false} {
		if got := clock.Explains(old, "log-202701091416"); got != want {
			t.Errorf("%s: got %t", old, got)
		}
	}
}
