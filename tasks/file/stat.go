package file

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Stat reads what is at a path, and changes nothing. The Stdout of its result is
// "file", "directory", "link" or "other", or empty if nothing is there. It fails if
// the path leads through something that is not a directory, or cannot be searched.
type Stat struct {
	Path   string // absolute
	Follow bool   // report what a link at Path leads to
}

var (
	_ tasks.Task    = Stat{}
	_ tasks.Sampler = Stat{}
)

// Validate checks that the path is absolute.
func (s Stat) Validate() error {
	if !path.IsAbs(s.Path) || strings.ContainsAny(s.Path, "\x00\n") {
		return fmt.Errorf("path %q is not absolute, or contains a newline or NUL", s.Path)
	}
	return nil
}

func (s Stat) String() string { return "stat " + s.Path }

// Probe prints the type. It starts no process.
func (s Stat) Probe() sh.Script {
	link := sh.Script("echo link")
	if s.Follow {
		link = "false"
	}
	return "p=" + sh.Word(s.Path) + `
if [ -L "$p" ] && ` + link + `; then :
elif [ -f "$p" ]; then echo file
elif [ -d "$p" ]; then echo directory
elif [ -e "$p" ]; then echo other
else
	until p=${p%/*}; [ -z "$p" ] || [ -e "$p" ]; do :; done
	[ -d "$p/" ] && [ -x "$p/" ] || { printf 'cannot look into %s\n' "$p" >&2; exit 1; }
fi`
}

// Plan returns no steps, and the type as the output.
func (s Stat) Plan(got string) (tasks.Change, error) {
	if err := s.Validate(); err != nil {
		return tasks.Change{}, err
	}
	return tasks.Change{Output: strings.TrimSuffix(got, "\n"), Tentative: "a planned change may alter " + s.Path, Warning: unexpanded(s.Path)}, nil
}

// Sample simulates a path that does not exist.
func (Stat) Sample() (before, after string) { return "", "" }

// Effects implements [tasks.Declarer].
func (s Stat) Effects(got string) tasks.Effects {
	traits := effect.Value
	if got == "" {
		traits |= effect.Missing
	}
	return effect.With(tasks.Effects{Reads: effect.Path.Of(s.Path)}, traits)
}
