package debconf

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unfinished is what the probe prints if the marker exists.
const unfinished = "unfinished"

// marker is the file that exists from before the answers are stored until dpkg-reconfigure has succeeded, since
// nothing else shows whether the package has used them. Its name has the version of the format.
//
// It lists the task's questions. A task with other ones ignores it, since that could fail ahead of the one that
// corrects an answer.
func (a Answers) marker() sh.Script {
	return `"$hrun_state"/` + sh.Word("debconf-unfinished-1-"+a.Package)
}

// questions returns a shell word with one question on each line.
func (a Answers) questions() sh.Script {
	var all []string
	for _, answer := range a.Answers {
		all = append(all, answer.Question)
	}
	return sh.Word(strings.Join(all, "\n"))
}

func (a Answers) tellUnfinished() sh.Script {
	return "if [ -e " + a.marker() + " ] && grep -qxF -e " + a.questions() + " " + a.marker() + "; then echo " + unfinished + "; fi"
}

// mark writes the marker, unless the shell has no state directory.
func (a Answers) mark() sh.Script {
	return `if [ -n "$hrun_state" ] && [ -z "${hrun_stateless-}" ]; then
	mkdir -p "$hrun_state" && printf '%s\n' ` + a.questions() + ` >>` + a.marker() + ` && { ` + atomicwrite.Sync + ` ` + a.marker() + ` "$hrun_state" 2>/dev/null || :; }
fi`
}

// reconfigure runs dpkg-reconfigure, and then removes the marker.
func (a Answers) reconfigure(k known) sh.Script {
	do := sh.Lines(sh.Cmd("env", "DEBIAN_FRONTEND=noninteractive", "dpkg-reconfigure", a.Package)+" >&2", "rm -f "+a.marker())
	if !k.unfinished {
		return do
	}
	return sh.Lines(sh.Group(packages.Await([]string{"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock"}, 0)), finishTriggers, do)
}

// finishTriggers completes the triggers of an interrupted dpkg-reconfigure, which the next one would ignore. A
// failure does not count, since it may be that of an unrelated package.
const finishTriggers sh.Script = `{ env DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l dpkg --force-confdef --force-confold --configure -a >&2 || :; }`
