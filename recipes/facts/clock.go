package facts

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// ClockOffset is how far a host's clock is ahead of the control node's; it is
// negative if the host is behind. It detects wrong clocks, and does not replace
// NTP.
//
// It is measured once, one way, so latency inflates it: by about half a round
// trip on an open connection, and otherwise by up to the time needed to start
// the shell, switch users and take the lock. Facts gathered before it add their
// duration. If date(1) prints no fractions, as in BusyBox, the result can be up
// to a second too low.
func ClockOffset() Fact[time.Duration] {
	return Fact[time.Duration]{Name: "clock_offset", Probe: `echo "$hrun_sent $(date +%s.%N)"`, Parse: parseClock}
}

// offsetSeconds is [ClockOffset] in seconds, for JSON output.
func offsetSeconds() Fact[float64] {
	offset := ClockOffset()
	return Fact[float64]{Name: offset.Name, Probe: offset.Probe, Parse: func(printed string) (float64, error) {
		d, err := offset.Parse(printed)
		return d.Seconds(), err
	}}
}

func parseClock(printed string) (time.Duration, error) {
	f := strings.Fields(printed)
	if len(f) != 2 {
		return 0, fmt.Errorf("the probe printed %q", printed)
	}
	sent, err := seconds(f[0])
	if err != nil {
		return 0, err
	}
	there, err := seconds(strings.TrimSuffix(f[1], ".%N"))
	return there.Sub(sent).Round(time.Millisecond), err
}

// seconds parses a Unix time with nine decimals or none.
func seconds(s string) (time.Time, error) {
	whole, fraction, ok := strings.Cut(s, ".")
	sec, err := strconv.ParseInt(whole, 10, 64)
	if err != nil {
		return time.Time{}, fmt.Errorf("%q is not a timestamp: %w", s, err)
	}
	if !ok {
		return time.Unix(sec, 0), nil
	}
	nsec, err := strconv.ParseInt(fraction, 10, 64)
	if err != nil || len(fraction) != 9 {
		return time.Time{}, fmt.Errorf("%q is not a timestamp", s)
	}
	return time.Unix(sec, nsec), nil
}
