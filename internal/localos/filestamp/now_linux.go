package filestamp

import (
	"time"

	"golang.org/x/sys/unix"
)

// Now returns a time that separates the files written so far from those written later. The kernel's clock for files
// lags by a few milliseconds, so Now waits for that to catch up.
func Now() time.Time {
	now := time.Now()
	for range MaxLag / time.Millisecond {
		var coarse unix.Timespec
		err := unix.ClockGettime(unix.CLOCK_REALTIME_COARSE, &coarse)
		if err != nil || time.Unix(coarse.Unix()).After(now) {
			break
		}
		time.Sleep(time.Millisecond)
	}
	return now
}
