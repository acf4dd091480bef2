// Package guard rolls back temporary changes to a host, such as draining it.
// The rollback happens on request, or when the run ends for any reason: an
// interrupt, a kill, a lost connection or a failed task.
//
// A guard is a detached process on the host. It watches the run's shell and its
// parents by PID and start time (proc_pid_stat(5)), up to the sshd connection
// process, or hrun itself on the control node. It reacts within about a second
// of the end of the run, first killing the shell's process group if that is
// still busy. During a network partition, sshd may keep a dead connection for
// hours. The guard then acts after Within, or when the run reconnects and
// replaces the shell. Guards do not survive a reboot, so neither may the
// changes that they roll back.
package guard

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/internal/script/detached"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Guard is a rollback that stays active from when it is armed until it has run.
type Guard struct {
	Name string // up to 64 lower-case letters, digits and dashes; unique among a host's active guards

	// Undo is an optional script that rolls back the change. It must work even
	// if the change was never made or is already rolled back. It runs in its
	// own shell, with $hrun_state but none of the run's other variables. On
	// failure it is retried every second for ten minutes.
	Undo sh.Script

	// While is an optional script that runs while the guard is active. It and
	// its children get SIGTERM before Undo starts, or if the guard is killed.
	// If it exits early, the guard stays active. $dir is a private directory
	// that is removed with the guard; the names new, now, process, program and
	// said in it are reserved.
	While sh.Script

	Within time.Duration // maximum lifetime, rounded up to whole seconds; 0 means 15 minutes

	// Dir is where an active guard keeps its private state. It must not survive
	// a reboot. The default is /run/hrun, or $hrun_state/run if /run is not
	// writable.
	Dir string
}

var name = lazyregexp.New(`^[a-z0-9][a-z0-9-]{0,63}$`)

// Validate rejects an invalid name, a guard without scripts, and a negative
// timeout.
func (g Guard) Validate() error {
	var errs []error
	if !name().MatchString(g.Name) {
		errs = append(errs, fmt.Errorf("guard %q: want 1 to 64 lower-case letters, digits and dashes", g.Name))
	}
	if g.Undo == "" && g.While == "" {
		errs = append(errs, errors.New("the guard has nothing to do: set Undo or While"))
	}
	if g.Within < 0 {
		errs = append(errs, fmt.Errorf("the guard's timeout %v is negative", g.Within))
	}
	return errors.Join(errs...)
}

// Arm returns a script that starts the guard and waits until it is active. It
// fails if a guard with that name already exists. It must run in the run's own
// shell, not in one started by a script.
func (g Guard) Arm() sh.Script {
	return "(\n" + directory(g.Dir, g.Name) + "program=" + sh.Word(string(g.program())) + "\n" + watched + `if [ -e "$dir/program" ]; then echo "${dir##*/} has not been rolled back yet" >&2; exit 1; fi
(umask 077 && rm -rf "$dir" && mkdir -p "$dir") && printf '%s\n' "$program" >"$dir/new" && mv "$dir/new" "$dir/program" || exit
` + start + `tries=0
until [ -e "$dir/process" ]; do
	tries=$((tries + 1))
	[ "$tries" -le 200 ] || { echo 'the guard did not start' >&2; exit 1; }
	sleep 0.05 2>/dev/null || sleep 1
done
)`
}

// Look returns a script that sets $dir to the guard's directory, and $state to
// "stands" if it is active, "none" if there is no guard, or "left" if it exited
// without rolling back.
func (g Guard) Look() sh.Script { return directory(g.Dir, g.Name) + state }

// start launches the program.
const start sh.Script = `export hrun_state
setsid sh "$dir/program" "$dir" $watched` + detached.Background

// directory sets $dir to the named guard's state directory.
func directory(in, name string) sh.Script {
	if in != "" {
		return "dir=" + sh.Word(in+"/"+name) + "\n"
	}
	return `dir=/run/hrun
[ -w /run ] || dir=$hrun_state/run
dir=$dir/` + sh.Word(name) + "\n"
}

// seconds returns d in whole seconds, or the default.
func seconds(d, byDefault time.Duration) string {
	return strconv.FormatInt(int64((cmp.Or(d, byDefault)+time.Second-1)/time.Second), 10)
}
