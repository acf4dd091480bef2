package systemd

import (
	"fmt"
	"path"
	"strings"
)

// UnknownError reports that a unit is not installed. An earlier task may still
// install it.
type UnknownError struct {
	Unit    string
	Nearest string // the most similar unit name on the host, if any
}

func (e *UnknownError) Error() string {
	if e.Nearest != "" {
		return fmt.Sprintf("unit %s is not installed: did you mean %s?", e.Unit, e.Nearest)
	}
	return fmt.Sprintf("unit %s is not installed", e.Unit)
}

// full returns the name with the suffix that systemctl adds.
func full(name string) string {
	switch path.Ext(name) {
	case ".service", ".socket", ".device", ".mount", ".automount", ".swap", ".target", ".path", ".timer", ".slice", ".scope":
		return name
	}
	return name + ".service"
}

// nearest returns the candidate closest to name, or "". The maximum edit
// distance is a third of the name's length without its suffix, and at least
// one.
func nearest(name string, candidates []string) string {
	best, bound := "", max(1, len(strings.TrimSuffix(name, path.Ext(name)))/3)
	for _, c := range candidates {
		if d := distance(name, c); d <= bound {
			best, bound = c, d-1
		}
	}
	return best
}

// distance returns the edit distance between a and b, in bytes.
func distance(a, b string) int {
	last := make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(a); i++ {
		now := make([]int, len(b)+1)
		now[0] = i
		for j := 1; j <= len(b); j++ {
			replace := last[j-1]
			if a[i-1] != b[j-1] {
				replace++
			}
			now[j] = min(replace, last[j]+1, now[j-1]+1)
		}
		last = now
	}
	return last[len(b)]
}
