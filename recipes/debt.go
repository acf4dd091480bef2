package recipes

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Debt is the task that runs a pending handler. It is in sync if the handler is
// not pending. A change marks its handlers as pending before it starts (see
// [Owe]), and the marker is removed only after the handler's action. So if a
// run is interrupted in between, the next run executes the handler.
//
// The markers are files in $hrun_state/owed, under the host's state directory.
// Each holds the boot ID and the uptime at which the change finished, or "-"
// while the change is in progress.
type Debt struct {
	Handler *Handler
	Flush   int // the flush that runs the handler, counted from 1; 0 is the end of the stage
}

var _ tasks.Task = Debt{}

// Owed and Free are the probe output of a [Debt] whose handler is pending and
// not pending, respectively.
const (
	Owed = "owed\n"
	Free = "none\n"
)

// PaidSince is the probe output of a [Debt] whose handler is no longer needed,
// for example because the service has restarted since the change.
const PaidSince = "paid\n"

// String returns "handler NAME", with a suffix if the handler is flushed early.
// For the marker of an unfinished rolling update it returns "turn at NAME".
func (d Debt) String() string {
	if d.IsTurn() {
		return "turn at " + strings.TrimPrefix(d.Handler.Name, gateOf)
	}
	switch d.Flush {
	case 0:
		return "handler " + d.Handler.Name
	case 1:
		return "handler " + d.Handler.Name + " (flushed early)"
	}
	return fmt.Sprintf("handler %s (flushed early, %d)", d.Handler.Name, d.Flush)
}

// Probe prints [Free], [Owed] or [PaidSince].
func (d Debt) Probe() sh.Script {
	paid := d.Handler.Action.Paid()
	if paid == "" {
		paid = "false"
	}
	return `debt="$hrun_state"/owed/` + d.file() + `
if [ ! -e "$debt" ]; then
  for dir in "$hrun_state" "$hrun_state"/owed; do
    if [ -d "$dir" ] && [ ! -x "$dir" ]; then echo "cannot look into $dir" >&2; exit 2; fi
  done
  echo none; exit 0
fi
read -r owed_boot owed_at <"$debt" || owed_at=- # cut short by a crash
( ` + paid + `
)
case $? in 0) echo paid ;; 1) echo owed ;; *) exit 2 ;; esac`
}

// Question implements [tasks.Questioner]. It is answered if the handler is not pending.
func (d Debt) Question() tasks.Question {
	return tasks.Question{Probe: d.Probe(), Answer: `[ ! -e "$hrun_state"/owed/` + d.file() + ` ] || return
for dir in "$hrun_state" "$hrun_state"/owed; do [ ! -d "$dir" ] || [ -x "$dir" ] || return; done
echo none`}
}

// Sample simulates a host on which the handler is not pending.
func (Debt) Sample() (before, after string) { return Free, Free }

// Plan runs a pending handler and removes its marker. If the handler is no
// longer needed, it only removes the marker.
func (d Debt) Plan(got string) (c tasks.Change, err error) {
	forget := sh.Script(`rm -f "$hrun_state"/owed/` + d.file())
	switch got {
	case Free:
	case Owed:
		if d.IsTurn() {
			c.Add(tasks.Step{Op: tasks.Remove, Field: "state", Was: "begun", Want: "ended", Do: forget})
			break
		}
		c.Add(tasks.Step{Op: tasks.Run, Field: "debt", Was: "owed", Want: "none", Do: sh.Lines(sh.Subshell(d.Handler.Action.Do()), forget)})
		if r, ok := d.Handler.Action.(tasks.Rebooter); ok {
			c.Reboots = r.Reboots()
		}
	case PaidSince:
		c.Add(tasks.Step{Op: tasks.Remove, Field: "debt", Was: "paid since by itself", Want: "none", Do: forget})
	default:
		return c, fmt.Errorf("probe printed %q", got)
	}
	return c, nil
}

// IsTurn reports whether d ends a host's rolling update instead of running a
// handler; see [Rolling].
func (d Debt) IsTurn() bool {
	_, is := d.Handler.Action.(passed)
	return is
}

// now prints the uptime in hundredths of a second, as the start time of its own
// subshell (proc_pid_stat(5), field 22). Unlike /proc/uptime, that clock is the
// same inside and outside a container.
const now = `read -r hrun_stat </proc/self/stat && set -- ${hrun_stat##*") "} && echo "${20}"`

// file returns the name of the marker file as a shell word.
func (d Debt) file() sh.Script { return sh.Word(fileName(d.Handler)) }

// fileName maps each handler name to a distinct file name. The prefix sets
// markers apart from temporary files.
func fileName(h *Handler) string { return "to-" + url.QueryEscape(h.Name) }

// Pending is a script that lists the pending handlers of a host. It prints an
// identifier of the marker directory, its path, and the file names, one per
// line. It prints nothing if no handler has ever been pending.
const Pending sh.Script = `cd "$hrun_state"/owed 2>/dev/null || exit 0
stat -c %d:%i . 2>/dev/null || pwd
pwd
for hrun_debt in to-*; do if [ -e "$hrun_debt" ]; then echo "$hrun_debt"; fi; done`

// PendingHandler returns the display name of the handler that a marker file
// belongs to, or "" if the file name is invalid.
func PendingHandler(file string) string {
	name, err := url.QueryUnescape(strings.TrimPrefix(file, "to-"))
	if err != nil {
		return ""
	}
	hd := &Handler{Name: name}
	if strings.HasPrefix(name, gateOf) {
		hd.Action = passed{}
	}
	return Debt{Handler: hd}.String()
}

// File returns the name of the marker file, as [Pending] prints it.
func (d Debt) File() string { return fileName(d.Handler) }

// Owe wraps the script of a change so that it marks the handlers as pending.
// The markers are written and synced before the change, and timestamped after
// it, so a service that starts during the change still needs its restart.
//
// A failed change may have had a partial effect, so its handlers stay pending.
// The new markers are removed only if the script unchanged then succeeds.
func Owe(notify []*Handler, change, unchanged sh.Script) sh.Script {
	if len(notify) == 0 || change == "" {
		return change
	}
	names := make([]string, len(notify))
	for i, h := range notify {
		names[i] = sh.Quote(fileName(h))
	}
	list := sh.Script(strings.Join(names, " "))
	return sh.Lines(
		`mkdir -p "$hrun_state"/owed`,
		`read -r hrun_boot </proc/sys/kernel/random/boot_id`,
		`set --`,
		sh.Group(`for hrun_debt in `+list+`; do
  [ -e "$hrun_state"/owed/"$hrun_debt" ] || set -- "$@" "$hrun_state"/owed/"$hrun_debt"
  printf '%s -\n' "$hrun_boot" >"$hrun_state"/owed/.new &&
  mv -f "$hrun_state"/owed/.new "$hrun_state"/owed/"$hrun_debt" || exit 1
done`),
		`sync "$hrun_state"/owed`,
		sh.Group(sh.Subshell(change)+` || {
  hrun_failed=$?
  if [ $# -gt 0 ] && `+sh.Subshell(unchanged)+` >/dev/null 2>&1; then rm -f "$@"; fi
  exit $hrun_failed
}`),
		`hrun_at=$(`+now+`)`,
		sh.Group(`for hrun_debt in `+list+`; do
  printf '%s %s\n' "$hrun_boot" "$hrun_at" >"$hrun_state"/owed/.new &&
  mv -f "$hrun_state"/owed/.new "$hrun_state"/owed/"$hrun_debt" || exit 1
done`),
	)
}
