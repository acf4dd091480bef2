package systemd

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/script/unitfiles"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// timerFile is the part that a [UnitFile] has in a [Timer].
type timerFile uint8

const (
	plainFile     timerFile = iota
	commandFile             // the service
	recurringFile           // the timer, with a schedule that may have further runs
)

// The probe of such a file may start with one of these findings.
const (
	shipped  = "shipped:"  // the service is that of a release
	elapsed  = "elapsed:"  // the timer has no runs left, and then a daemon-reload gives it none
	outdated = "outdated:" // that, and it has started before its file was written

	noUser    = "no-user:"    // the job's user does not exist
	noProgram = "no-program:" // nor does its program

	// These are followed by the path of a daemon's file, and a space.
	replaces  = "replaces:"   // it is at the service's own path
	wouldHide = "would-hide:" // it is later in the search path
	hides     = "hides:"      // that, and the service is already written
)

// lookAsTimerFile returns a script that prints a finding, if there is one.
func (f UnitFile) lookAsTimerFile() sh.Script {
	switch f.ofTimer {
	case commandFile:
		return "finding=\nif " + sh.Cmd("grep", "-qsxF", unitfiles.ShippedHeader, f.path()) + "; then finding=" + shipped + "; fi\n" +
			f.lookForDaemon() + f.lookAtJob() + `printf %s "$finding"` + "\n"
	case recurringFile:
		show := func(property string) sh.Script { return sh.Cmd("systemctl", "show", "--value", "-p", property, f.Name) }
		return `if [ "$(` + show("SubState") + ` 2>/dev/null)" = elapsed ]; then
	finding=` + elapsed + `
	if [ -f ` + sh.Word(f.path()) + ` ]; then
		began=$(TZ=UTC ` + show("ActiveEnterTimestamp") + `) && began=$(date -d "$began" +%s) || exit
		written=$(` + sh.Cmd("stat", "-c", "%Y", f.path()) + `) && now=$(date +%s) || exit
		[ "$written" -le "$began" ] || [ "$written" -gt "$now" ] || finding=` + outdated + `
	fi
	printf "$finding"
fi
`
	}
	return ""
}

func cutTimerFinding(got string) (finding, path, rest string) {
	for _, finding := range []string{replaces, wouldHide, hides} {
		rest, found := strings.CutPrefix(got, finding)
		if found {
			path, rest, _ = strings.Cut(rest, " ")
			return finding, path, rest
		}
	}
	for _, finding := range []string{shipped, elapsed, outdated, noUser, noProgram} {
		rest, found := strings.CutPrefix(got, finding)
		if found {
			return finding, "", rest
		}
	}
	return "", "", got
}

// restartTimer reloads the unit files itself, since a [Timer] puts off that step until after its last task.
func restartTimer(name string) sh.Script {
	return sh.Lines(sh.Cmd("systemctl", "daemon-reload"), sh.Cmd("systemctl", "restart", name))
}
