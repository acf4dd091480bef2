package wire

import (
	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Detached defines the functions with which a process that outlives a run's shells takes part in its lock.
// They need $hrun_state. The run must have no scope.
//
//	hold_lock OWNER          keep other runs out for as long as this process lives; uses descriptor 9
//	release_lock PID         end that early
//	lock_has_passed          test whether another run has taken the lock since this one
//	stop_shells [patiently]  end the run's shells, their scripts and jobs, as [procgroup.Stop] does
//
// The process announces itself as a shell without flock does, which all shells heed. Its line is in the
// run's group, so the run's new shells can join it. It names neither the run nor a process group, so a
// later run does not evict it along with the shells of a dead one.
func Detached(run string) sh.Script {
	return "lock_run=" + sh.Word(run) + "\n" + procgroup.Stop + jobRuns + stopJobs + `hold_lock() {
  true 9<>"$hrun_state/lock" && exec 9<>"$hrun_state/lock" && true >"$hrun_state/lock.$$" || return
  printf '%s\t%s\t-\t-\t%s\n' "$1" "$lock_run" $$ >>"$hrun_state/lock"
}
release_lock() { rm -f "$hrun_state/lock.$1"; }
lock_has_passed() { [ -s "$hrun_state/lock" ] && ! grep -qF -e "$lock_run" "$hrun_state/lock"; }
stop_shells() {
  while IFS='	' read -r _o _g _r _p _i; do
    [ "$_r" = "$lock_run" ] && [ /proc/"$_i"/fd/9 -ef "$hrun_state/lock" ] || continue
    stop_script "$_i" "$_p" "${1-}"
  done <"$hrun_state/lock"
  stop_jobs "$lock_run" "${1-}"
}
`
}

// OnDisk succeeds unless the shell uses a spare directory in place of the state directory.
const OnDisk sh.Script = `[ "$hrun_state" = "$_disk" ]`
