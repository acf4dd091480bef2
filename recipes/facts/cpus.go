package facts

import (
	"fmt"
	"strconv"
	"strings"
)

// CPUs is the number of online logical CPUs. A container may be limited to
// fewer.
func CPUs() Fact[int] {
	return Fact[int]{Name: "cpus", Probe: "cat /sys/devices/system/cpu/online", Parse: parseCPUs}
}

// parseCPUs counts a list such as "0-3,6".
func parseCPUs(printed string) (n int, err error) {
	list, err := word(printed)
	if err != nil {
		return 0, err
	}
	for part := range strings.SplitSeq(list, ",") {
		first, last, isRange := strings.Cut(part, "-")
		if !isRange {
			last = first
		}
		from, err1 := strconv.Atoi(first)
		to, err2 := strconv.Atoi(last)
		if err1 != nil || err2 != nil || to < from {
			return 0, fmt.Errorf("%q is not a list of CPUs", list)
		}
		n += to - from + 1
	}
	return n, nil
}
