package wire

import (
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/language"
	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Options say how a session starts.
type Options struct {
	State   string // directory for pending handlers and the lock; empty means the default of the user
	OneShot bool   // the shell serves one batch for the shell of another user; see [oneShotState]
	Owner   string // who takes the lock, for others to read; empty takes no lock
	Run     string // the run, one line: its sessions share the lock; empty means Owner
	Look    bool   // a shell that takes no lock finds out its [Visitor]

	// Scope, if not empty, lets runs with other scopes work on the machine at the
	// same time. It is a part of a file's name.
	Scope string

	LockWait time.Duration // how long to wait for the lock; 0 means half a second

	// Within lists the runs that wait for this one, which one of their tasks has started. It
	// shares their locks, and excludes the other runs that they start.
	Within []string

	// Blocked lists the runs that cannot go on until the shell has the lock; see [ListBlocked].
	Blocked []string

	// Ends lists abandoned shells that still hold the lock. They and their running scripts are
	// killed before the lock is taken.
	Ends Shells

	// Spare lets the lock fall back on a spare directory if the state directory is full or read-only.
	// Without it, the shell ends with [ErrNeedsSpare] then.
	Spare bool
}

// preamble defines the functions that batches use. It must not read standard input.
// Before anything can block, it records how many seconds the host's clock is ahead of
// the control node's; the offset is unknown on hosts without date +%s. It also keeps
// the login's directory, LC_ALL, PATH and umask for the tasks of playbooks. On a control node
// without /proc, the local transport sets hrun_tools to a directory of substitutes, followed by a colon.
//
//	_m TEXT               print a mark on both outputs
//	_r NAME SCRIPT        run a script between two marks; its status is left in _rc. A third argument is a
//	                      simple command to run before the second mark
//	_g SCRIPT DIGEST      succeed if the script does, and prints what has that digest
//	_v NAME SCRIPT DIGEST as _r, and succeed if the script does, and prints anything else
//
// Each script runs in its own subshell, so that it can exit, without the nonce, the
// locks (descriptors 9, 5, 4 and 3) or our standard input. sha256sum computes the digests,
// and exit statuses bypass it on descriptor 7.
//
// In _v, tee writes to our output and to the pipe to sha256sum. It opens the pipe by
// name, because the shell owns it, whereas our output may be a socket or belong to
// another user. If that fails, sha256sum sees empty input, so a matching digest is
// confirmed by probing again, as a guard.
const preamble = Pristine + `_N=%s
hrun_login=$PWD hrun_locale=${LC_ALL-} hrun_path=$PATH
` + language.Restore + `LC_ALL=C PATH=${hrun_tools-}` + runas.SystemPath + `:$PATH
export LC_ALL PATH
unset CDPATH ENV
cd /
_s=$(umask; date +%%s)
hrun_umask=${_s%%%%[!0-7]*}
_s=${_s#"$hrun_umask"?}
case $_s in "$hrun_umask") _s= ;; esac
umask 022
case $_s in '' | *[!0-9]*) _began=0 hrun_ahead= ;; *) _began=$_s hrun_ahead=$((_s-%d)) ;; esac
%s` + procgroup.Generations + procgroup.LastScript + `_e() { _s=$1; set --; unset _N; exec 3<&- 4>&- 5>&-; eval "$_s"; }
_r() { _m "start $1"; ( _e "$2" ) </dev/null 9>&-; _rc=$?; ${3-}; case $1 in probe*) ;; *) _next ;; esac; _m "end $1 $_rc"; }
_g() {
  [ -n "$1" ] || { [ "$2" = ` + emptyDigest + ` ]; return; }
  _d=$( { { ( _e "$1" ) </dev/null 7>&-; echo $? >&7; } | sha256sum 7>&-; } 7>&1 2>/dev/null 9>&- )
  [ "${_d%%%%[!0-9]*}" = 0 ] && [ "${_d#*[!0-9]}" = "$2  -" ]
}
_v() {
  _m "start $1"
  { _d=$( { { ( _e "$2" ) </dev/null 7>&- 8>&-; echo $? >&7; } |
    tee /proc/self/fd/6 6>&1 >&8 2>/dev/null 7>&- 8>&- | sha256sum 7>&- 8>&-; } 7>&1 9>&- ); } 8>&1
  _rc=${_d%%%%[!0-9]*}
  _m "end $1 $_rc"
  [ "$_rc" = 0 ] && { [ "${_d#*[!0-9]}" != "$3  -" ] || { _m "start guard ${1#* }"; ! _g "$2" "$3"; }; }
}
%s
_self() { read -r _s </proc/self/stat; set -- ${_s##*") "}; _pgid=$3 _s=; read -r _s </proc/sys/kernel/random/boot_id; }
[ -z "${hrun_tools-}" ] || _self() { set -- $(hrun-self); _pgid=$1 _s=$2; }
_self; _m "hello $_pgid/$$ $_s"
`

// emptyDigest is the [Guard] of a task without a probe, such as most commands.
const emptyDigest = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

// marking defines _m.
const marking = `_m() { printf '\n%s %s\n' "$_N" "$1"; printf '\n%s %s\n' "$_N" "$1" >&2; }
`

// StateDirectory returns the script that sets hrun_state.
func (o Options) StateDirectory() sh.Script {
	switch {
	case o.State != "":
		return runas.OwnDirectory + "hrun_state=" + sh.Word(o.State) + findSpare
	case o.OneShot:
		return runas.OwnDirectory + "hrun_state=\n" + runas.DefaultState + oneShotState + findSpare
	}
	return runas.OwnDirectory + "hrun_state=\n" + runas.DefaultState + homeless + findSpare
}

// homeless gives a private directory to a user who cannot write to HOME, such as nobody. A directory
// that has become read-only is kept, since it may have pending handlers. So is a private one that has some, if
// the user has got a home since.
const homeless = `
if [ "$hrun_state" = /var/lib/hrun ] || [ -O "$hrun_state" ]; then :
elif [ ! -w "$HOME" ] && [ ! -w "$hrun_state" ]; then
` + privateState + `
else
  for _s in /var/tmp/hrun-state-*/owed/to-* /tmp/hrun-state-*/owed/to-* /dev/shm/hrun-state-*/owed/to-*; do
    _s=${_s%/owed/*}
    if [ -O "$_s" ] && [ "${_s##*/}" = "hrun-state-$(id -u)" ] && _own "$_s"; then hrun_state=$_s; break; fi
  done
fi`

// privateState uses a directory outside the home. It is created before it is tested, since another
// user could put one there in between.
const privateState = `  for _s in /var/tmp /tmp /dev/shm; do
    _s=$_s/hrun-state-$(id -u)
    mkdir -m 700 "$_s" 2>/dev/null
    if _own "$_s"; then hrun_state=$_s; break; fi
  done`

// program is written at the given time.
func (o Options) program(nonce string, at time.Time) string {
	state := o.StateDirectory()
	if o.OneShot && o.Owner == "" { // a check leaves no directory behind
		state = "hrun_state=\n" + runas.DefaultState
	}
	program := fmt.Sprintf(preamble, nonce, at.Unix(), marking, state)
	switch {
	case o.Owner != "":
		program += lockProgram(o) + string(atomicwrite.Recover)
	case o.Look:
		program += lookProgram(o)
	}
	return program
}
