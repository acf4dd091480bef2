package stepid_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

func added(old, now string, clock stepid.Clock) stepid.Values {
	before, after := []stepid.Step{{Content: stepid.Of(old)}}, []stepid.Step{{Content: stepid.Of(now)}}
	return stepid.Detailed(after, before, clock).Without(stepid.Detailed(before, after, clock))
}

func TestDetailedLeavesOutTheClock(t *testing.T) {
	for _, hour := range []int{9, 11, 23} {
		since := time.Date(2100, 3, 31, hour, 59, 30, 0, time.UTC)
		until := since.Add(2 * time.Minute)
		for _, layout := range []string{"2006-01-02-1504", "2006-01-02_15-04", "20060102.1504", "0601021504", "15h04", time.Kitchen, "3:04 PM", time.DateOnly, time.RFC822} {
			for _, prefix := range []string{"release-", strings.Repeat("long ", 4000)} {
				if got := added(prefix+since.Format(layout), prefix+until.Format(layout), stepid.NewClock(since, until)); len(got) > 0 {
					t.Errorf("%s has %d new values", until.Format(layout), len(got))
				}
			}
		}
	}
}

func TestDetailedSeesMoreThanAnOrder(t *testing.T) {
	at := time.Date(2100, 3, 31, 9, 1, 0, 0, time.UTC)
	for change, want := range map[[2]string]bool{
		{"a=1\nb=2\n", "b=2\na=1\n"}: false,
		{"ann bob eve", "ann bob"}:   true,
		{`["a","b"]`, `["a"]`}:       true,
		{"on", "#on"}:                true,
		{"at 02:30", "at 04:30"}:     true,
	} {
		got := added(change[0], change[1], stepid.NewClock(at, at))
		if len(got) == 0 || got.HasDetails() != want {
			t.Errorf("%q: got %v", change, got)
		}
	}
}
