// Package errexit embeds scripts so that "set -e" works in them. The shell ignores it in a command before && or ||
// and in a condition, even within a subshell.
package errexit

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// exitIfFailed does what "|| exit" would.
const exitIfFailed = "\nhrun_status=$?; [ $hrun_status = 0 ] || exit $hrun_status\n"

var setCommand = lazyregexp.New(`\bset[ \t]([^\n;]*[ \t])?(-[A-Za-z]*e|errexit)`)

// isSetIn matches only the lines that may have the command, since a script may hold a large file.
func isSetIn(s sh.Script) bool {
	for line := range strings.Lines(string(s)) {
		hasSet := strings.Contains(line, "set ") || strings.Contains(line, "set\t")
		if hasSet && setCommand().MatchString(line) {
			return true
		}
	}
	return false
}

// Isolated returns a script that is safe to use in a condition. If it has "set -e", it runs in a shell of its own,
// without input. That shell gets the environment, the variables of every task, and the named ones.
func Isolated(s sh.Script, variables ...string) sh.Script {
	if !isSetIn(s) {
		return s
	}
	var assignments string
	for _, name := range append([]string{"hrun_state", "hrun_ahead"}, variables...) {
		assignments += name + "=${" + name + "-} "
	}
	program := "hrun_script() " + sh.Group(s) + "\nhrun_script </dev/null\n" // it may use local and return
	return sh.Feed([]byte(program), sh.Script(assignments+"command -p sh"))  // a task may set its own PATH
}

// Lines is like [sh.Lines] for subshells. It returns the same text unless one before the last has "set -e".
func Lines(subshells ...sh.Script) sh.Script {
	if len(subshells) < 2 || !slices.ContainsFunc(subshells[:len(subshells)-1], isSetIn) {
		return sh.Lines(subshells...)
	}
	return sh.Subshell(Sequence(subshells...))
}

// Sequence returns a script that runs the commands, and exits once one has failed.
func Sequence(commands ...sh.Script) sh.Script {
	texts := make([]string, len(commands))
	for i, c := range commands {
		texts[i] = string(c)
	}
	return sh.Script(strings.Join(texts, exitIfFailed))
}
