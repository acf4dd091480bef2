package wire

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// What the end mark of the lock says. Standard output has the identity of the lock with the [Visitor]s
// of the machine and the scope, and then the state directory, or if the lock is held a line for each holder.
const (
	lockTaken   = 0
	lockHeld    = 1
	lockMissing = 2 // standard error: a program that the work needs
	lockRefused = 3 // standard error: why
	lockNoRoom  = 4 // see [Options.Spare]
	lockSpare   = 5 // taken, in the spare directory; standard error: why
	lockNowhere = 6 // nothing can be written; standard error: why
)

// Shells are those of a run that hold a lock.
type Shells struct {
	Run   string
	Group int  // the process group of one of them; 0 means all
	Jobs  bool // the run's jobs, too
}

// lock takes the lock, or prints the reason and exits the shell. The lock belongs to
// the descriptor, so it never outlives the shell. Anyone who can read the file could
// hold the lock, so only its owner may read it.
//
// Only members of the same group share a lock. The first one takes it exclusively,
// which also excludes versions of hrun without groups, records the group, and
// downgrades to a shared lock (_hold). The downgrade is not atomic (flock(2)), so the
// group is read again afterwards. The group of the machine's lock is the run, or
// [scoped] if the run has a scope, in which case it also holds the scope's lock.
//
// A run is never in its own way: its shells join each other whatever their scopes. So one without a
// scope may join the scoped group. It does so only if no other run is left there, and its line then
// keeps other runs out (_compatible). Each side looks again after it has written its line.
//
// The file has a line for each shell, and a machine may have hundreds of names. So a shell stops
// reading at the first line of its group, unless an earlier try may have added its own further down.
//
// A nested run joins the group of an enclosing one (_inherit). It then takes one more lock,
// for which only the runs at its depth compete, whatever their scopes.
//
// A running [Job] keeps other runs from even trying (_jobless), so its own run can come back to it.
//
// Many flock implementations lack -w, so the script polls. It tries at least four
// times, because the shell of a run that just ended may take a moment to exit. Only
// status 1 with no output means "held": BusyBox also exits with 1 on errors. A failed
// exec redirection would exit the shell, so the script tests it with true first. ksh
// and its relatives pass on descriptors above 2 only if the command names them, hence
// 9>&9.
//
// Shells of one run often arrive together, as at a delegate, and meet the first one before its downgrade.
// So if no other run shows as a holder, up to five additional tries follow a much shorter pause.
//
// Without flock, as in Debian's BusyBox, a shell announces itself with a file and then looks
// for others, so of two that race at least one backs off. A file counts only while its process
// has the lock open. A shell with flock heeds these files too, since their run may have installed it.
const lock = `_run=%[1]s _owner=%[2]s _scope=%[3]s _tab='	'
_hold() {
  command -v flock >/dev/null || { _announce "$@"; return; }
  if _announced "$@"; then
    _joins "$2" "$3" || return 1
  else
    _s=$(eval "exec flock -n $1 $1>&$1" 2>&1)
    case $?$_s in
      0*) _first "$@" || return 4 ;;
      1) _joins "$2" "$3" || return 1 ;;
      *) printf '%%s\n' "$_s" >&2; return 3 ;;
    esac
  fi
  eval "flock -s -n $1 $1>&$1" 2>/dev/null || return 1
  _joins "$2" "$3" || { eval "flock -u $1 $1>&$1"; return 1; }
  [ -n "$_mine" ] || _line >>"$2" || return 4
}
_line() { printf '%%s\t%%s\t%%s\t%%s\t%%s\n' "$_owner" "$_group" "$_run" "$_pgid" $$; }
_first() {
  _visited "$2"
  case $1 in 9) _before=${_visitor:-$_before} ;; 5) _inscope=${_visitor:-$_inscope} ;; esac
  _line >"$2"
}
_joins() {
  _mine= _ok=1
  while IFS=$_tab read -r _o _g _r _p _i; do
    if [ "$_g" = "$2" ] || [ "$_r" = "$_run" ]; then _ok=0; fi
    [ "$_g" != "$_run" ] || _group=$_run
    [ "$_i" = $$ ] && _mine=1
    case $_ok,$_mine,$_tries in 0,1,* | 0,,0) break ;; esac
  done <"$1"
  return $_ok
}
_holders() {
  while IFS=$_tab read -r _o _g _r _p _i; do
    [ "$_r" != "$_run" ] || continue
    if [ -z "$_i" ] || _alive "$1" "$2"; then printf '%%s\t%%s\t%%s\n' "$_o" "$_r" "$_p"; fi
  done <"$2"
}
_alive() { [ /proc/"$_i"/fd/"$1" -ef "$2" ] || { [ -n "${hrun_tools-}" ] && kill -0 "$_i" 2>/dev/null; }; }
_rivals() {
  while IFS=$_tab read -r _o _g _r _p _i; do
    case $_tab$_run$_tab$_within in *"$_tab$_r$_tab"*) continue ;; esac
    if [ -n "$_i" ] && [ "$_g" != "$2" ] && _alive 9 "$1"; then return 0; fi
  done <"$1"
  return 1
}
_compatible() {
  IFS=$_tab read -r _o _g _r <"$_lock"
  [ "$_g" != %[4]s ] || ! _rivals "$_lock" "$_group"
}
_end() {
  _ps=
  while IFS=$_tab read -r _o _g _r _p _i; do
    if [ "$_r" = "$1" ] && [ "${2:-$_p}" = "$_p" ] && [ "$_p" -gt 1 ] && [ /proc/"$_i"/fd/9 -ef "$_lock" ]; then _ps="$_ps $_i/$_p"; fi
  done <"$_lock"
  for _p in $_ps; do stop_script "${_p%%/*}" "${_p#*/}"; done
}
_nap() { sleep 0.2 2>/dev/null || sleep 1; }
_now() { { read -r _t _s </proc/uptime; } 2>/dev/null || _t=$(date +%%s); _t=${_t%%%%.*}; }
_take() {
  _group=${_scope:+%[4]s}
  _group=${_group:-$_run} _at=9 _in=$_lock _nested=
  _inherit
  _compatible && _hold 9 "$_lock" "$_group" && _compatible || return
  if [ -n "$_scope" ]; then
    _group=$_run _at=5 _in=$_lock-$_scope
    _inherit
    _hold 5 "$_in" "$_group" || return
  fi
  [ -n "$_nested" ] || return 0
  _group=$_run _at=4 _in=$_lock-nested-%[8]d
  true 4<>"$_in" && exec 4<>"$_in" || return 4
  _hold 4 "$_in" "$_group"
}
_within=%[7]s
_inherit() {
  [ -n "$_within" ] || return 0
  while IFS=$_tab read -r _o _g _r _p _i; do
    case $_within in *"$_tab${_r:-none}$_tab"*) _group=$_g _nested=1; break ;; esac
  done <"$_in"
}
_announced() {
  for _s in "$2".[0-9]*; do
    if [ "${_s##*.}" != $$ ] && [ /proc/"${_s##*.}"/fd/"$1" -ef "$2" ]; then return 0; fi
  done
  return 1
}
_announce() {
  [ /proc/$$/fd/"$1" -ef "$2" ] || { echo "the host has neither flock nor /proc; hosts must run Linux" >&2; return 3; }
  true >"$2.$$" || return 4
  for _s in "$2".[0-9]*; do [ -e /proc/"${_s##*.}" ] || rm -f "$_s"; done
  if ! _announced "$@"; then _first "$@" || return 4; return 0; fi
  _n=
  while IFS=$_tab read -r _o _g _r _p _i; do
    [ "$_g" = "$3" ] || [ "$_r" = "$_run" ] || continue
    [ "$_g" != "$_run" ] || _group=$_run
    if [ -e "$2.$_i" ] && [ /proc/"$_i"/fd/"$1" -ef "$2" ]; then _n=1; fi
  done <"$2"
  if [ -n "$_n" ]; then _line >>"$2" || return 4; return 0; fi
  rm -f "$2.$$"
  sleep 0.0$(($$ %% 10)) 2>/dev/null
  return 1
}
_open() {
  _lock=$hrun_state/lock
  true 9<>"$_lock" && exec 9<>"$_lock" || return 4
  if [ -n "$_scope" ]; then true 5<>"$_lock-$_scope" && exec 5<>"$_lock-$_scope" || return 4; fi
  _s=$(exec stat -c '%%d:%%i %%a' "$_lock" 2>/dev/null)
  _id=${_s%% *}
  [ "${_s#* }" = 600 ] || chmod 600 "$_lock" || return 4
}
_room() {
  [ -d "$1" ] || mkdir -p "$1" || return
  echo >"$1/.room.$$"; _s=$?
  rm -f "$1/.room.$$"
  return $_s
}
%[9]s
_ends() {
  _lock=$1/lock
  [ -r "$_lock" ] || return 0
  %[5]s
}
_jobless() {
  for _job in "$_disk"/job.*; do
    _runs "$_job" && [ "${_scope:-$_jscope}" = "${_jscope:-$_scope}" ] || continue
    case $_tab$_run$_tab$_within in *"$_tab$_jrun$_tab"*) continue ;; esac
    _h="an async job (process ${_jpid%%:*}) of $_jowner$_tab$_jrun$_tab${_jpid%%:*}${_tab}job"
    _id=$(exec stat -c %%d:%%i "$_disk/lock" 2>/dev/null)
    return 1
  done
}
_lock() {
  for _s in sha256sum tee; do
    command -v $_s >/dev/null || { echo $_s >&2; return 2; }
  done
  _ends "$_disk"
  ! _spared || _ends "$_spare"
  _now; _until=$((_t+%[6]d)) _tries=0 _naps=0 _id= _h= _before= _inscope=
  while :; do
    if _jobless; then
      umask 077; _try; _rc=$?; umask 022
      [ $_rc = 1 ] || break
      _h=$(_holders $_at "$_in") _tries=$((_tries+1))
      if [ -z "$_h" ] && [ $_tries -le 5 ] && sleep 0.01 2>/dev/null; then continue; fi
    fi
    _naps=$((_naps+1))
    _now
    if [ $_t -ge $_until ] && [ $_naps -gt 3 ]; then printf '%%s\n' "${_id:--}$_tab$_before" "$_h"; return 1; fi
    _nap || return 3
  done
  printf '%%s\n' "${_id:--}$_tab$_before$_tab$_inscope" "$hrun_state"
  return $_rc
}
`

// onDisk defines _try, which makes one attempt at the lock in the state directory. Any write can be
// the first to fail, so it tests that there is room for a new file. It looks for a spare directory
// again once it has the lock, since the shells there look at this lock only after they have created that.
const onDisk = `_try() {
  [ $_tries != 0 ] || { ! _spared && _room "$_disk" && _open; } || return 4
  _take || return
  ! _spared || return 4
}`

// scoped is the group of all runs that have a scope.
const scoped = "scoped"

func lockProgram(o Options) string {
	ends := ":"
	if o.Ends.Run != "" {
		ends = procgroup.Stop + "_end " + sh.Quote(o.Ends.Run)
		if o.Ends.Group != 0 {
			ends += fmt.Sprintf(" %d", o.Ends.Group)
		}
		if o.Ends.Jobs {
			ends += "\n" + stopJobs + "stop_jobs " + sh.Quote(o.Ends.Run)
		}
	}
	wait := int64(o.LockWait / time.Second)
	if o.LockWait > 0 {
		wait++ // whole seconds are all that the shell counts
	}
	try := onDisk
	if o.Spare {
		try = onDiskOrSpare
	}
	return jobRuns + findVisitor + fmt.Sprintf(lock, sh.Quote(cmp.Or(o.Run, o.Owner)), sh.Quote(o.Owner), sh.Quote(o.Scope), scoped, ends, wait, sh.Quote(o.withinList()), len(o.Within), try) + o.takeLock()
}

// withinList returns [Options.Within] with a tab on both sides of each run.
func (o Options) withinList() string {
	if len(o.Within) == 0 {
		return ""
	}
	return "\t" + strings.Join(o.Within, "\t") + "\t"
}

// RunOf returns the run that a shell belongs to, from the text of a lock that it holds, or "".
func RunOf(lock string, shell int) (run string) {
	for line := range strings.Lines(lock) {
		if f := strings.Split(strings.TrimRight(line, "\n"), "\t"); len(f) == 5 && f[4] == strconv.Itoa(shell) {
			run = f[2]
		}
	}
	return run
}

// lockTime is how long the lock's program may wait by design.
func (o Options) lockTime() time.Duration {
	if o.Ends.Run != "" {
		return o.LockWait + time.Minute // _end waits for each script
	}
	return o.LockWait
}

// locked is the outcome of the lock.
func (s *Session) locked(status int, stdout, stderr string) error {
	id, rest, _ := strings.Cut(stdout, "\n")
	id, visitors, _ := strings.Cut(id, "\t")
	ofMachine, ofScope, _ := strings.Cut(visitors, "\t")
	s.addVisitor(Visitor{Shell: ofMachine})
	s.addVisitor(Visitor{Scope: s.options.Scope, Shell: ofScope})
	if id != "-" && s.Boot() != "" {
		s.lock = s.Boot() + " " + id
	}
	switch status {
	case lockTaken:
		return nil
	case lockHeld:
		return heldBy(rest, s.lock)
	case lockMissing:
		return &NoLockError{Missing: strings.TrimSpace(stderr)}
	case lockSpare:
		s.shortage = &Shortage{Reason: reasonIn(stderr), Spare: rest}
		return nil
	case lockNowhere:
		s.shortage = &Shortage{Reason: reasonIn(stderr)}
		return nil
	case lockNoRoom:
		if !s.options.Spare {
			return ErrNeedsSpare
		}
	}
	return &NoLockError{Stderr: stderr}
}

func heldBy(holders, lock string) *LockedError {
	e := &LockedError{Lock: lock}
	var owners []string
	for line := range strings.Lines(holders) {
		f := strings.Split(strings.TrimRight(line, "\n"), "\t")
		owners = append(owners, f[0])
		if len(f) < 3 {
			continue
		}
		e.Jobs = len(f) > 3
		if group, err := strconv.Atoi(f[2]); err == nil {
			e.Runs, e.Groups = append(e.Runs, f[1]), append(e.Groups, group)
		}
	}
	e.Holder = strings.Join(owners, "; ")
	return e
}

// Lock names the lock that the session has taken, wherever it is looked at from:
// two hosts with one lock are one machine. It is empty as long as the session has
// none, or if the host does not tell.
func (s *Session) Lock() string { return s.lock }
