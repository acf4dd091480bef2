package wire

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// maxCompared is the longest output of a probe, in bytes, that is sent back in place of its digest.
const maxCompared = 1 << 10

// comparing defines a shell function, which takes one process where _g takes four.
//
//	_same SCRIPT TEXT DIGEST  succeed if the script does, and prints the text, apart from NUL bytes
//
// The trap appends the status, and so keeps trailing newlines. A script that sets its own trap or
// replaces the shell leaves no status, and is run again for its digest.
const comparing = `_same() {
  _d=$(trap 'printf " %s\036" $?' 0; _e "$1")
  case $_d in *'` + "\x1e" + `') [ "${_d%?}" = "$2 0" ] ;; *) _g "$1" "$3" ;; esac
} </dev/null 2>/dev/null 9>&-
`

// textual is a task that can tell whether its probe never prints a NUL byte.
type textual interface{ PrintsOnlyText() bool }

// comparesAsText reports whether a shell, which drops NUL bytes, notices every change in what the link's
// probe prints. That of an edit prints a file's size with its content.
func (l Link) comparesAsText() bool {
	unusual := func(r rune) bool { return r > '~' || r < ' ' && r != '\n' }
	if l.Seen == "" || len(l.Seen) > maxCompared || strings.ContainsFunc(l.Seen, unusual) {
		return false
	}
	task, isTextual := l.Of.(textual)
	return l.Edit != nil || isTextual && task.PrintsOnlyText()
}

// unchanged is like [Link.Unchanged], but needs no digest for most tasks of playbooks.
func (c *chain) unchanged(l Link) sh.Script {
	if !l.comparesAsText() {
		return l.Unchanged()
	}
	c.define(comparing)
	return sh.Script(fmt.Sprintf(`_same "$_P%d" %s %s`, l.Task, sh.Quote(l.Seen), l.Guard))
}
