package stepid

import (
	"testing"
	"time"
)

func TestValuesIgnoreOnlyTheMinutesOfTheRun(t *testing.T) {
	now := time.Now()
	since := now.Add(-3 * time.Minute)
	at := func(when time.Time) Values {
		v := Values{}
		v.Add([]Step{{Content: Of(when.Format("made at 15:04 as 200601021504"))}}, since)
		return v
	}
	if left := at(now).Without(at(since)); len(left) > 0 {
		t.Errorf("the clock has made a difference: %v", left)
	}
	if left := at(now).Without(at(now.Add(-8 * time.Minute))); len(left) == 0 {
		t.Error("an earlier time makes no difference")
	}
}
