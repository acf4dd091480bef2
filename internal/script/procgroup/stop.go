package procgroup

// The scripts of a shell share its process group, since dash and BusyBox have no job control without a
// terminal. So does a daemon that an earlier script has left behind, and stopping a script must spare it.
//
// A process belongs to the running script if it descends from the shell. One whose parent has exited does
// if it is younger than the script. That alone would include the new workers of an old daemon, so once a
// script has left anything behind, the shell lowers its soft limit on file locks by one for each further
// script. Linux has not enforced that limit since 2.4.25, every child inherits it, and anyone can read it.

// Generations defines the shell function _next, which a shell calls when a script has ended. It needs
// the shell's process group in _pgid, and alters _s and _n.
//
// _left looks at the process IDs that were handed out since its last call. If there are too many, it
// assumes that something is left, which does no harm. dash has -w where other shells have -x.
const Generations = `_generation= _newest=$$
_left() {
  _n=$_newest
  read -r _s _s _s _s _newest </proc/loadavg || return 1
  [ $_n -le $_newest ] && [ $((_newest - _n)) -lt 4000 ] || return 0
  _alive=0
  while [ $_n -lt $_newest ]; do
    _n=$((_n + 1))
    [ -e /proc/$_n ] && read -r _s </proc/$_n/stat || continue
    set -- ${_s##*") "}
    _alive=$((_alive + 1))
    [ $_alive -lt 16 ] && { [ "$1" = Z ] || [ "$3" != "$_pgid" ]; } || return 0
  done
  return 1
}
_next() {
  if [ -z "$_generation" ]; then
    _left || return 0
    _generation=$(ulimit -S -x || ulimit -S -w)
    case $_generation in '' | *[!0-9]*) _generation=2000000000 ;; esac
  fi
  _generation=$((_generation - 1))
  [ $_generation -lt 1 ] || ulimit -S -x $_generation || ulimit -S -w $_generation
} 2>/dev/null
`

// What [Stop] prints while it waits for a package manager.
const (
	Installing = "installing"
	Installed  = "installed"
)

// LastScript makes a shell exit on SIGUSR1, once its running script has ended.
const LastScript = "trap 'exit 143' USR1\n"

// Stop defines the shell function stop_script SHELL GROUP [patiently]. It ends a shell and the processes
// of its running script, with SIGTERM, and after ten seconds with SIGKILL. Those that have started a
// session of their own are spared. It does nothing unless the shell is in that process group.
//
// What the script starts in order to clean up gets no SIGTERM, as long as its parent lives.
//
// On a busy host, the clock ends the wait before the count of naps does.
//
// With the third argument, it first waits for the package managers that are altering the system, which
// needs [LastScript]. One that only downloads has none of those files open.
//
// Without /proc, as on a Mac, only the descendants of the shell are known.
//
//	list     print PID:PARENT:GROUP:START for each process of the shell's session
//	collect  update $own, parents first; $orphans has the new ones without a parent in it
const Stop = `stop_script() (
  shell=$1 group=$2 session= since=0 first=$$ own=" $1 "
  exec </dev/null 2>/dev/null
  export LC_ALL=C PATH="$PATH:/usr/bin:/bin"
  list() {
    if [ -z "$session" ]; then
      ps -A -o pid= -o ppid= -o pgid= -o stat= | while read -r pid parent its state; do
        case $its:$state in ("$group":[!Z]*) echo "$pid:$parent:$its:0" ;; esac
      done
      return
    fi
    grep -s ") [^Z] [0-9]* [0-9]* $session " /proc/[0-9]*/stat | while read -r line; do
      pid=${line#/proc/}
      set -- ${line##*") "}
      echo "${pid%%/*}:$2:$3:${20}"
    done
  }
  fields() {
    pid=${1%%:*} parent=${1#*:} its=${1#*:*:} start=${1##*:}
    parent=${parent%%:*} its=${its%:*}
  }
  owns() { case $own in *" $1 "*) ;; *) return 1 ;; esac; }
  younger() { [ $start -gt $since ] || { [ $start = $since ] && [ $pid -ge $first ]; }; }
  generation() {
    set -- $(grep '^Max file locks' /proc/$1/limits)
    case ${4:-unlimited} in unlimited) echo 2000000000 ;; *) echo $4 ;; esac
  }
  descend() {
    was=
    while [ "$was" != "$own" ]; do
      was=$own
      for each in $all; do
        fields $each
        if owns $parent && ! owns $pid; then own="$own$pid "; fi
      done
    done
  }
  collect() {
    all=" $(echo $(list))" was=$own own=' ' orphans=
    for pid in $was; do case $all in *" $pid:"*) own="$own$pid " ;; esac; done
    descend
    [ -n "$session" ] || return 0
    for each in $all; do
      fields $each
      if ! owns $pid && [ $its = $group ] && younger && [ $(generation $pid) -le $current ]; then
        own="$own$pid " orphans="$orphans $pid"
      fi
    done
    descend
  }
  running() {
    for pid; do kill -0 $pid && return; done
    return 1
  }
  installs() {
    grep -qsx -e dpkg -e rpm /proc/$1/comm || grep -qs "(dpkg) . $1 " /proc/[0-9]*/stat ||
      ls -l /proc/$1/fd | grep -q -e '/apt/term\.log$' -e '/\.rpm\.lock$' -e '/pacman/db\.lck$' -e '/apk/db/lock$'
  }
  nap() {
    if [ $tenths -lt 10 ] && sleep 0.1; then tenths=$((tenths + 1)); else sleep 1; tenths=$((tenths + 10)); fi
  }

  if read -r line </proc/self/stat; then
    set -- "${3-}" ${line##*") "}
    since=${21}
    read -r line </proc/$shell/stat || exit 0
    set -- "$1" ${line##*") "}
    [ "$4" = "$group" ] || exit 0
    session=$5 current=$(generation $shell)
  else
    set -- ''
  fi
  for each in $(list); do
    fields $each
    if [ $parent = $shell ] && ! younger; then since=$start first=$pid; fi
  done
  collect
  if [ -n "$1" ]; then
    busy=
    for pid in $own; do if installs $pid; then busy="$busy $pid"; fi; done
    if [ -n "$busy" ]; then
      kill -USR1 $shell
      trap '' PIPE
      echo ` + Installing + `
      for each in $busy; do while grep -qs ') [^Z] ' /proc/$each/stat; do tenths=0; nap; done; done
      echo ` + Installed + `
      collect
    fi
  fi
  kill -TERM $own
  tenths=0 began=$(date +%s)
  case $began in "" | *[!0-9]*) began=0 ;; esac
  while collect; running $own && [ $tenths -lt 100 ] && ! [ "$(date +%s)" -gt $((began + 10)) ]; do
    [ -z "$orphans" ] || kill -TERM $orphans
    nap
  done
  for round in 1 2 3; do
    running $own || break
    kill -KILL $own
    collect
  done
)
`
