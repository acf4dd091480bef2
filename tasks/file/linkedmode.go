package file

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A link has no mode of its own: who may read the path depends on the file that it leads to.

const linkedModeMark = "linked-mode "

// printLinkedMode continues a command, and prints the mode of the file that the link at $p leads to.
const printLinkedMode sh.Script = ` && if [ -f "$p" ]; then stat -L -c '` + linkedModeMark + `%a' "$p"; fi`

// mayOpenLink reports whether the body replaces a link with a file that others may get to read, although
// the task names no mode.
func (b body) mayOpenLink() bool {
	return (b.defaultMode || b.keepsMode || b.mode == KeepMode) && !b.secret && !b.ifAbsent
}

// opensLink returns a warning if the new file is open to more users than the one behind the link, or "".
func (b body) opensLink(was state) string {
	linked, found := strings.CutPrefix(was.rest, linkedModeMark)
	if !found || !b.mayOpenLink() {
		return ""
	}
	return mode.Opens(b.path, strings.TrimSpace(linked), octal(b.mode))
}

// predictLinkedMode returns the mode of the file that a link leads to. It is "" if there is none, or if it is
// not known, since a task should not wait for the sake of a warning.
func predictLinkedMode(link string, s effect.State) string {
	f, err := s.Stat(link)
	if err != nil || f.Type != effect.Regular {
		return ""
	}
	return fmt.Sprintf("%o", f.Mode)
}

// printLinked returns what [printLinkedMode] prints.
func printLinked(link effect.File, s effect.State) string {
	linked := predictLinkedMode(link.Path, s)
	if linked == "" {
		return ""
	}
	return linkedModeMark + linked + "\n"
}
