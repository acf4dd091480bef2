package outage

import (
	"fmt"
	"time"
)

// BothError reports that two hosts held the VIP at the same time.
type BothError struct {
	A, B     string    // the hosts
	From, To time.Time // by the clock of A
}

func (e *BothError) Error() string {
	const clock = "15:04:05.000"
	return fmt.Sprintf("%s and %s both held the VIP for %d ms, from %s to %s UTC",
		e.A, e.B, e.To.Sub(e.From).Milliseconds(), e.From.UTC().Format(clock), e.To.UTC().Format(clock))
}

// Tolerance is the default overlap allowed when the VIP moves, to account for
// clock skew.
const Tolerance = 200 * time.Millisecond

// Both returns a [*BothError] for the first overlap it finds in which two hosts
// held the VIP for longer than tolerance. Clock offsets are only known to the
// second (see [Held]); if they differ, it corrects for them and allows one
// extra second. It cannot detect shorter overlaps, or those between a host's
// last log line and a crash, or between boot and its first line.
func Both(hosts []Held, tolerance time.Duration) error {
	for i, a := range hosts {
		for _, b := range hosts[i+1:] {
			apart, most := b.Ahead-a.Ahead, tolerance
			if apart != 0 {
				most += time.Second
			}
			if from, to, both := overlap(a.Intervals, b.Intervals, apart, most); both {
				return &BothError{A: a.Host, B: b.Host, From: from, To: to}
			}
		}
	}
	return nil
}

// overlap returns the first overlap longer than tolerance. ahead is the clock
// offset of bs.
func overlap(as, bs []Interval, ahead, tolerance time.Duration) (from, to time.Time, both bool) {
	for _, a := range as {
		for _, b := range bs {
			from, to := b.From.Add(-ahead), b.To.Add(-ahead)
			if from.Before(a.From) {
				from = a.From
			}
			if to.After(a.To) {
				to = a.To
			}
			if to.Sub(from) > tolerance {
				return from, to, true
			}
		}
	}
	return from, to, false
}
