package systemd

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/spelling"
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
		if d := spelling.Distance(name, c); d <= bound {
			best, bound = c, d-1
		}
	}
	return best
}
