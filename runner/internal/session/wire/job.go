package wire

import (
	"crypto/rand"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/script/detached"
	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Job names an apply script that outlives its shell. It runs in a session of its own, and has a directory
// job.ID in the state directory, with these files:
//
//	holder    one line: 1 (the format), PID:START, the boot ID, the run, its owner and its scope
//	out, err  what it has printed
//	status    empty while it runs; then its exit status, or "late" if it was stopped at its limit
//
// The shell only follows those files, so another shell can take its place. While a job runs, no other run
// gets the lock.
type Job string

// NewJob returns a name that no other job has.
func NewJob() Job { return Job(rand.Text()) }

func (j Job) locate() sh.Script { return "_job=${_disk-}/job." + sh.Script(j) + "\n" }

// jobRuns defines _runs DIRECTORY, which reads a job's holder, and succeeds if the job is running.
const jobRuns = `_runs() {
  IFS='	' read -r _s _jpid _jboot _jrun _jowner _jscope <"$1/holder" && read -r _s </proc/sys/kernel/random/boot_id &&
  [ "$_s" = "$_jboot" ] && read -r _s </proc/"${_jpid%:*}"/stat || return
  set -- ${_s##*") "}
  [ "$1" != Z ] && [ "${20}" = "${_jpid#*:}" ]
} 2>/dev/null
`

// stopJobs defines stop_jobs RUN [patiently]. It needs [jobRuns] and [procgroup.Stop].
const stopJobs = `stop_jobs() {
  for _job in "${_disk:-$hrun_state}"/job.*; do
    if _runs "$_job" && [ "$_jrun" = "$1" ]; then stop_script "${_jpid%:*}" "${_jpid%:*}" "${2-}"; fi
  done
}
`

// following defines _follow, which passes on a job's output until the job has ended, and _conclude, which
// exits with its status. The files stay open, so each cat goes on where the last one has stopped.
const following = jobRuns + `_drain() { cat <&4; cat <&5 >&2; }
_follow() {
  _n=0
  until [ -s "$_job/status" ]; do
    if [ -s "$_job/holder" ]; then _runs "$_job" || break; else [ $_n -lt 40 ] || break; fi
    _n=$((_n + 1))
    { [ $_n -lt 20 ] && sleep 0.05 || sleep 0.5 || sleep 1; } 2>/dev/null
    _drain
  done
}
_conclude() {
  _drain
  read -r _s <&6
  case $_s in
    late) printf %s '` + jobLate + `' >&2 ;;
    '') printf %s '` + jobGone + `' >&2 ;;
    *) exit "$_s" ;;
  esac
  exit 1
}
exec 4<"$_job/out" 5<"$_job/err" 6<"$_job/status"
`

// How the standard error of a job without an exit status ends.
const (
	jobLate = "hrun: the job was stopped at its time limit\n"
	jobGone = "hrun: the job has ended without an exit status\n"
)

// JobWasLate reports whether the host has stopped a job at its limit, and returns the job's own errors.
func JobWasLate(stderr string) (own string, late bool) { return strings.CutSuffix(stderr, jobLate) }

// JobIsGone reports whether a job has never started, or was killed, as by a reboot.
func JobIsGone(stderr string) bool { return strings.HasSuffix(stderr, jobGone) }

// jobVariables are what a job needs of its shell. They travel in the environment, under other names.
const jobVariables = "hrun_ahead hrun_busybox hrun_functions hrun_locale hrun_login hrun_path hrun_state hrun_sync hrun_umask _job _run _owner _scope"

// jobTimer stops the process $1 after $2 seconds. It has its own session, or it would stop itself.
const jobTimer = procgroup.Stop + `_n=0
while [ $_n -lt $2 ]; do
  sleep 1
  kill -0 $1 || exit
  _n=$((_n + 1))
done
echo late >&6
stop_script $1 $1
`

// supervisor runs $_script, given $_limit. It looks for the file out after it has written its holder, and
// [Job.Stop] does the reverse, so a job cannot start unnoticed.
func supervisor() sh.Script {
	return Pristine + `for _n in ` + jobVariables + `; do
  eval "[ -z \"\${HRUN_JOB$_n+set}\" ] || $_n=\$HRUN_JOB$_n; unset HRUN_JOB$_n"
done
` + entering + starting + procgroup.LastScript + procgroup.Signal + detached.Itself + `{
read -r _d </proc/sys/kernel/random/boot_id
read -r _s </proc/$$/stat
printf '1\t%s\t%s\t%s\t%s\t%s\n' "$(itself ${_s##*") "})" "$_d" "${_run:--}" "${_owner:--}" "${_scope-}" >"$_job/holder" &&
[ -e "$_job/out" ] || exit
{ printf %s ` + sh.Word(jobTimer) + ` | setsid sh -s $$ $_limit & } >/dev/null 2>&1
_timer=$!
(exec 6>&-; eval "$_script")
_rc=$?
{ kill -KILL $_timer; signal_group KILL $_timer; wait; } 2>/dev/null
echo $_rc >&6
exit
} </dev/null
`
}

// JobSlack is how much later than hrun a host stops a job.
const JobSlack = 2 * time.Second

// Start returns a script that has the output and the status of another, but runs that as the job. If the
// host lacks setsid, /proc or room in the state directory, the script runs in the shell.
//
// The job starts in the foreground, since it would otherwise ignore SIGINT and SIGQUIT. Directories that
// no run has collected are removed after a week.
func (j Job) Start(script sh.Script, limit time.Duration) sh.Script {
	seconds := int((limit + JobSlack).Seconds())
	return j.locate() + "_define=" + sh.Word(fmt.Sprintf("_limit=%d _script=%s", seconds, sh.Word(string(script)))) + `
if ! { [ -z "${hrun_tools-}" ] && [ -r /proc/sys/kernel/random/boot_id ] && [ "$hrun_state" = "${_disk-}" ] && command -v setsid &&
  mkdir -m 700 "$_job" && true >"$_job/out" 2>"$_job/err" 3>"$_job/status"; } >/dev/null 2>&1; then
  eval "$_define"
  eval "$_script"
  exit
fi
` + following + `for _d in "$_disk"/job.*; do
  [ "$_d" = "$_job" ] || _runs "$_d" || [ -z "$(find "$_d/status" -mtime +6)" ] || rm -rf "$_d"
done 2>/dev/null
_follow &
printf '%s\n' "$_define" ` + sh.Word(string(supervisor())) + ` | (
  for _n in ` + jobVariables + `; do eval "[ -z \"\${$_n+set}\" ] || export HRUN_JOB$_n=\"\$$_n\""; done
  exec setsid sh >>"$_job/out" 2>>"$_job/err" 4>&- 5>&- 6>>"$_job/status"
)
wait
_conclude`
}

// Resume returns a script that stands in for that of [Job.Start], in another shell.
func (j Job) Resume() sh.Script {
	return j.locate() + `[ -e "$_job/out" ] || { printf %s '` + jobGone + "' >&2; exit 1; }\n" + following + "_follow\n_conclude"
}

// Remove returns a script that removes the files of a job that has ended.
func (j Job) Remove() sh.Script { return j.locate() + `rm -rf "$_job"` }

// Stop returns a script that stops a job of the session, and removes its files. It is for a plain shell
// that has [procgroup.Stop], whose third argument manner is.
func (j Job) Stop(of *Session, manner string) sh.Script {
	return "cd /\n" + of.options.StateDirectory() + "\n" + jobRuns + j.locate() + `rm -f "$_job/out"
if _runs "$_job"; then stop_script "${_jpid%:*}" "${_jpid%:*}" ` + sh.Script(manner) + "; fi\n" + j.Remove() + "\n"
}
