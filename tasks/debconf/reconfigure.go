package debconf

import (
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unfinished is what the probe prints if the marker exists.
const unfinished = "unfinished"

// marker is the file that exists from before the answers are stored until dpkg-reconfigure has succeeded, since
// nothing else shows whether the package has used them. Its name has the version of the format.
func (a Answers) marker() sh.Script {
	return `"$hrun_state"/` + sh.Word("debconf-unfinished-1-"+a.Package)
}

// mark writes the marker, unless the shell has no state directory.
func (a Answers) mark() sh.Script {
	return `if [ -n "$hrun_state" ] && [ -z "${hrun_stateless-}" ]; then
	mkdir -p "$hrun_state" && true >` + a.marker() + ` && { ` + atomicwrite.Sync + ` ` + a.marker() + ` "$hrun_state" 2>/dev/null || :; }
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
