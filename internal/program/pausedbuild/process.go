package pausedbuild

import (
	"os"
	"slices"
	"strconv"
	"strings"
)

// processState is what a recipe may change until its Build returns, and what local scripts would then notice.
type processState struct {
	dir         string
	environment []string
	sharedLocks int // of files; 0 except on Linux
}

func currentState() (s processState) {
	s.dir, _ = os.Getwd() // it is only compared
	s.environment = slices.Sorted(slices.Values(os.Environ()))
	locks, _ := os.ReadFile("/proc/locks") // other systems lack it
	s.sharedLocks = strings.Count(strings.Join(strings.Fields(string(locks)), " "), "FLOCK ADVISORY READ "+strconv.Itoa(os.Getpid())+" ")
	return s
}

// heldByTwoBuilds compares with the state before them. A single new lock is that of another goroutine.
func (s processState) heldByTwoBuilds(before processState) bool {
	return s.dir != before.dir || !slices.Equal(s.environment, before.environment) || s.sharedLocks >= before.sharedLocks+2
}
