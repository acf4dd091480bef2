package session

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// enclosingRuns returns the runs from whose tasks this process was started: those whose shells
// are among its ancestors, and hold a lock. Unlike a variable in the environment, this is not
// passed on to daemons, which outlive their task. It needs /proc.
func enclosingRuns() (runs []string) {
	for pid := os.Getppid(); pid > 1; pid = parentOf(pid) {
		lock := fmt.Sprintf("/proc/%d/fd/9", pid)
		if name, err := os.Readlink(lock); err != nil || filepath.Base(name) != "lock" {
			continue
		}
		if info, err := os.Stat(lock); err != nil || !info.Mode().IsRegular() {
			continue
		}
		text, _ := os.ReadFile(lock) // another user's run cannot be joined
		if run := wire.RunOf(string(text), pid); run != "" && !slices.Contains(runs, run) {
			runs = append(runs, run)
		}
	}
	return runs
}

// isAncestor reports whether the process of a run has started this one, directly or not.
func isAncestor(run string) bool {
	_, presence, _ := strings.Cut(run, " ")
	where := here()
	for pid := os.Getppid(); pid > 0; pid = parentOf(pid) {
		if strings.HasPrefix(presence, fmt.Sprintf("%s %d ", where, pid)) {
			return true
		}
	}
	return false
}
