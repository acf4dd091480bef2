package lockout

import (
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/detached"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A watcher's directory has these files, besides the one that names its state:
//
//	program  the watcher
//	undo     see [watcher.undo]
//	earlier  the IDs of earlier runs to undo as well, newest first; see [notePending]
//	process  the watcher's PID:START and its boot ID
//	until    the uptime at which the lease expires, in seconds
//	said     the output of the undo
//	assessed when sshd had last started; see [assessSSHD], also for valid and risky
//	homes    see [saveHomes]
//	lasting  see [saveAccounts]
//	access/  see [access]; likewise accounts/, live/ and replaced/

// functions are shared by the watcher and the scripts that talk to it. They need $dir and $hrun_state.
//
// look tests the states in the order of their transitions, so it cannot miss a file that is being renamed.
// The lease is overwritten in place, which works on a full disk. A new state is synced, since a watcher
// that came back from a crash as armed would undo a run that has succeeded.
const functions = detached.Alive + `unit=hrun-lockout-${dir##*/}.service units=/etc/systemd/system
look() {
	for state in armed undoing undone partial kept; do
		[ ! -e "$dir/$state" ] || return 0
	done
	state=none
}
advance() { mv "$dir/$1" "$dir/$2" 2>/dev/null && { ` + atomicwrite.Sync + ` "$dir" 2>/dev/null || :; }; }
clock() { read -r now rest </proc/uptime && now=${now%.*}; }
lease() { clock && echo $((now + $1)) 1<>"$dir/until"; }
booted() { read -r boot </proc/sys/kernel/random/boot_id; }
watching() { booted && read -r watcher since <"$dir/process" && [ "$since" = "$boot" ] && alive "$watcher"; } 2>/dev/null
uninstall() { [ ! -e "$units/$unit" ] || rm -f "$units/multi-user.target.wants/$unit" "$units/$unit"; }
`

// installWait is how long a watcher lets a package manager finish before it stops the run's scripts.
const installWait = 5 * time.Minute

// program returns the watcher of a directory. A signal ends it without firing, as at a shutdown. It
// resumes when it is started again, and after a reboot it gives hrun twice the time.
//
// Only the watcher of a whole run keeps other runs out while it waits. For the others, a run that has taken
// the lock since shows that a login works.
func program(cfg *Config, stateDir, dir string) sh.Script {
	lock := sh.Cmd("hold_lock", "the automatic undo of run "+cfg.Run)
	var lockEarly, giveWay, lockLate sh.Script
	if cfg.Scope == WholeRun {
		lockEarly = lock
	} else {
		giveWay = `[ "$now" -le "$end" ] || ! lock_has_passed || advance armed kept`
		lockLate = lock
	}
	return "hrun_state=" + sh.Word(stateDir) + " dir=" + sh.Word(dir) + " within=" + seconds(cfg.Within) + `
LC_ALL=C PATH=` + runas.SystemPath + `:$PATH
export hrun_state LC_ALL PATH
cd / && umask 077 || exit
` + functions + detached.Itself + cfg.Sessions.Detached() + `booted || exit
if read -r watcher since <"$dir/process" && [ "$since" != "$boot" ]; then within=$((2 * within)); fi
read -r stat </proc/$$/stat && self=$(itself ${stat##*") "}) || exit
trap 'release_lock $$' EXIT
trap 'exit 0' HUP INT TERM
` + lockEarly + `
lease $within
end=$((now + within))
echo "$self $boot" 1<>"$dir/process"

while [ -e "$dir/armed" ] && clock; do
	if read -r renewed <"$dir/until"; then end=$renewed; fi
	` + giveWay + `
	[ "$now" -le "$end" ] || advance armed undoing
	sleep 0.5 || sleep 1
done

if watching && [ "$watcher" != "$self" ]; then exit 0; fi
if [ -e "$dir/undoing" ]; then
	` + lockLate + `
	stop_shells patiently &
	waiting=$! end=$((now + ` + seconds(installWait) + `))
	while kill -0 $waiting && clock && [ "$now" -le "$end" ]; do sleep 0.1 || sleep 1; done
	stop_shells

	said=/dev/null result=undone
	if true >"$dir/said"; then said=$dir/said; fi
	(umask 022 && exec sh "$dir/undo" ` + sh.Word(cfg.Run) + ` $(cat "$dir/earlier")) 9>&- >"$said" 2>&1 || result=partial
	rm -f "${dir%/*}/pending"
	release_lock $$
	advance undoing $result
fi
[ -e "$dir/armed" ] || uninstall`
}

// seconds rounds up.
func seconds(d time.Duration) sh.Script {
	return sh.Script(strconv.FormatInt(int64((d+time.Second-1)/time.Second), 10))
}
