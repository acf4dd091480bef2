package file

import (
	"path"

	"github.com/hrun-dev/hrun/tasks/internal/link"
	"github.com/hrun-dev/hrun/tasks/internal/stage"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// staged returns the script that makes something with the given steps, as
// [stage.Beside] says, and then renames it to the path. The directory is
// synchronized after the rename, so that it outlasts a crash of the host once
// the script has ended.
//
// A file that something is mounted on, as /etc/hosts in many containers, cannot be
// replaced. It is written in place, and a crash may then leave a part of it.
func staged(p string, steps ...sh.Script) sh.Script {
	const owner, mode = `chown "$(stat -c %u:%g "./$n")" "../$n"`, `chmod "$(stat -c %a "./$n")" "../$n"`
	rename := `{ mv -fT "./$n" "../$n" 2>/dev/null || if [ -f "../$n" ] && ` + stage.MountedAt(p) + `; then
	cat "./$n" >"../$n" && ` + owner + ` && ` + mode + `
else
	mv -fT "./$n" "../$n"
fi; } &&
sync ..`
	return stage.Beside(p, "", append(steps, rename)...)
}

// inPlace returns the script that runs commands on what is at the path, which
// they find under the name that [opened] is. Someone else who can write to the
// directory could put a link there meanwhile, and chmod(1) would follow it. So
// the shell opens it first, and the kernel says what it has opened: that must
// lie at the path itself.
func inPlace(p string, commands ...sh.Script) sh.Script {
	name := sh.Word(path.Base(p))
	return link.In(path.Dir(p), `d=$(pwd -P)`, `{
[ "$(readlink `+opened+`)" = "${d%/}"/`+name+` ] || {
	`+sh.Cmd("echo", p+" was replaced with a link by another process")+` >&2
	exit 1
}
`+sh.Lines(commands...)+`
} 3<./`+name)
}

// giveAway returns the script that gives what is at the path another owner. Of
// a file chown(2) takes the set-id bits away, which no other step brings back
// where the mode was right before.
func giveAway(p, owner, was, mode string) sh.Script {
	commands := []sh.Script{sh.Cmd("chown", owner, opened)}
	if was == mode && len(mode) > len("777") {
		commands = append(commands, sh.Cmd("chmod", mode, opened))
	}
	return inPlace(p, commands...)
}

// opened is the name of what the commands of [inPlace] work on.
const opened = "/proc/self/fd/3"
