package systemd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Current restarts a running unit if any of its files changed after it began
// starting. This catches manual edits and changes left by an aborted run. For
// changes made by the run itself, prefer a handler, which check mode can
// predict. If you use both, the handler has nothing left to do.
//
// A stopped unit is left alone, since it reads its files when it starts. Plan
// returns an [UnknownError] if the unit is not installed. Like [Restart], it
// does not check whether pacemaker manages the unit.
//
// Changes are detected by ctime (inode(7)), which cannot be backdated, so
// replacing a file with an older one counts, as does a new owner, mode or hard
// link. Times come from the host's clock, in whole seconds with old systemd
// versions; in doubt, the unit is restarted. It is also restarted if its start
// time is in the future because the clock was set back. A ctime in the future
// is a Plan error, since a restart would not help.
//
// The host needs GNU find(1).
type Current struct {
	Unit string // as passed to systemctl; ".service" is optional

	// Files lists at least one absolute path. A directory covers everything
	// under it, including additions and removals; links inside it are not
	// followed. A missing path counts as unchanged, so list its directory to
	// detect removal.
	Files []string

	// Reload reloads the unit instead of restarting it, and also counts the end
	// of the last successful reload. Set it only if a reload reads all of
	// Files. A unit that cannot reload is restarted.
	Reload bool
}

var (
	_ tasks.Task    = Current{}
	_ tasks.Sampler = Current{}
)

// String returns "unit NAME current with FILES".
func (u Current) String() string {
	return "unit " + u.Unit + " current with " + strings.Join(u.Files, ", ")
}

// Validate checks the unit name and the paths.
func (u Current) Validate() error {
	errs := []error{Unit{Name: u.Unit, State: Started}.Validate()}
	if len(u.Files) == 0 {
		errs = append(errs, errors.New("no files are listed in Files"))
	}
	for _, f := range u.Files {
		errs = append(errs, file.CheckPath(f))
	}
	return errors.Join(errs...)
}

// Probe prints one of
//
//	unknown                 there is no such unit
//	idle                    it is not running
//	current
//	early                   its start time is in the future
//	changed                 followed by the changed paths, one per line
//	future                  followed by the paths with a future ctime
func (u Current) Probe() sh.Script {
	show := sh.Cmd("systemctl", "show", "-p", u.properties(), u.Unit)
	return `export TZ=UTC
shown=$(` + show + ` ` + exactly + ` 2>&1) || shown=$(` + show + `) ` + orElsewhere + `
state= began= entered= reloaded= result=
IFS='
'
for line in $shown; do
	case $line in
	LoadState=not-found) echo unknown; exit ;;
	ActiveState=*) state=${line#*=} ;;
	InactiveExitTimestamp=*) began=${line#* } ;;
	ActiveEnterTimestamp=*) entered=${line#* } ;;
	StateChangeTimestamp=*) reloaded=${line#* } ;;
	ReloadResult=*) result=${line#*=} ;;
	esac
done
case $state in
inactive|failed|deactivating) echo idle; exit ;;
active) if [ "$reloaded" \> "$entered" ] && [ "$result" = success ]; then began=$reloaded; fi ;;
esac
case $state,$began in ?*,[0-9]*) ;; *) echo 'systemctl reported no start time' >&2; exit 1 ;; esac
set --
for p in ` + sh.Cmd(u.Files[0], u.Files[1:]...) + `; do
	if [ -e "$p" ] || [ -L "$p" ]; then
		set -- "$@" "$p"
		if [ -L "$p" ] && [ -e "$p" ]; then p=$(readlink -f "$p") && set -- "$@" "$p" || exit; fi
	else
		while [ ! -e "$p" ]; do p=${p%/*} p=${p:-/}; done
		[ ! -d "$p" ] || [ -x "$p" ] || { printf 'cannot look into %s\n' "$p" >&2; exit 1; }
	fi
done
now=$(date '+%Y-%m-%d %H:%M:%S.%N UTC') || exit
changed=
[ $# = 0 ] || changed=$(find "$@" -newerct "$began") || exit
if [ -n "$changed" ]; then
	echo changed
	printf '%s\n' "$changed" | sort
	later=$(find "$@" -newerct now) || exit
	[ -z "$later" ] || { echo future; printf '%s\n' "$later" | sort; }
elif [ "$began" \> "$now" ]; then
	echo early
else
	echo current
fi`
}

func (u Current) properties() string {
	if u.Reload {
		return "LoadState,ActiveState,InactiveExitTimestamp,ActiveEnterTimestamp,StateChangeTimestamp,ReloadResult"
	}
	return "LoadState,ActiveState,InactiveExitTimestamp"
}

// Plan restarts a unit that is not current, or reloads it.
func (u Current) Plan(got string) (c tasks.Change, err error) {
	if err := judgeInit(got); err != nil {
		return c, err
	}
	said, paths, _ := strings.Cut(strings.TrimSuffix(got, "\n"), "\n")
	paths, later, still := strings.Cut(paths+"\n", "\nfuture\n")
	switch {
	case said == "unknown":
		return c, &UnknownError{Unit: u.Unit}
	case said == "idle" || said == "current":
		return c, nil
	case said == "early":
		c.Differ("start", "still to come, by the clock", "past", u.load())
		return c, nil
	case said != "changed" || strings.TrimSpace(paths) == "":
		return c, fmt.Errorf("%s: probe printed %q", u, got)
	case still:
		return c, fmt.Errorf("unit %s: cannot tell whether it has read these files, because the clock was set back after they changed (touch them to force a restart): %s", u.Unit, some(later))
	}
	c.Differ("files", "changed since it started: "+some(paths), "read", u.load())
	return c, nil
}

// exactly makes systemctl(1) print microseconds (version 247 and later).
const exactly sh.Script = "--timestamp=us+utc"

// load first sleeps if start times have one-second resolution, so that the
// start is distinguishable from the change.
func (u Current) load() sh.Script {
	do := Restart(u.Unit).Do()
	if u.Reload {
		do = Reload(u.Unit).Do()
	}
	return sh.Lines(sh.Group("systemctl "+exactly+" --version >/dev/null 2>&1 || sleep 1"), sh.Group(do))
}

// some returns the first few lines and a count of the rest.
func some(lines string) string {
	const shown = 3
	all := strings.Split(strings.TrimSpace(lines), "\n")
	if more := len(all) - shown; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(all[:shown], ", "), more)
	}
	return strings.Join(all, ", ")
}

// Sample simulates a host where the first file has changed.
func (u Current) Sample() (before, after string) {
	return "changed\n" + u.Files[0] + "\n", "current\n"
}
