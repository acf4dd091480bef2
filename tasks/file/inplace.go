package file

import (
	"path"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// inPlace returns a script that runs commands on p, which they refer to as
// [opened]. Another user with write access to the directory could swap in a
// link, which chmod(1) would follow. So the shell opens the file first, and
// verifies that the descriptor refers to p itself.
func inPlace(p string, commands ...sh.Script) sh.Script {
	name := sh.Word(path.Base(p))
	return safelink.In(path.Dir(p), `d=$(pwd -P)`, `{
[ "$(readlink `+opened+`)" = "${d%/}"/`+name+` ] || {
	`+sh.Cmd("echo", p+" was replaced with a link by another process")+` >&2
	exit 1
}
`+sh.Lines(commands...)+`
} 3<./`+name)
}

// giveAway returns a script that changes the owner of p. chown(2) clears a
// file's set-id bits, so it restores them if no mode step will follow.
func giveAway(p, owner, was, mode string) sh.Script {
	commands := []sh.Script{sh.Cmd("chown", owner, opened)}
	if was == mode && len(mode) > len("777") {
		commands = append(commands, sh.Cmd("chmod", mode, opened))
	}
	return inPlace(p, commands...)
}

// opened is the path that the commands of [inPlace] operate on.
const opened = "/proc/self/fd/3"
