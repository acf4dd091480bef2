package wire

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
)

// If the state directory is full or read-only, a shell uses a spare directory in its place, so that a
// play can repair the disk. The spare one has its own lock, copies of the pending handlers and of other
// small records, and links to the rest. As long as it exists, all shells use it, including those of other
// runs. The first that has it to itself and finds the disk writable moves its contents back.

// ErrNeedsSpare says that a shell has run nothing, and that one with [Options.Spare] can take over.
var ErrNeedsSpare = errors.New("the state directory cannot be used")

// Shortage says that a shell does not use the state directory.
type Shortage struct {
	Reason string // such as "No space left on device"; empty if the directory is writable again
	Spare  string // the directory that it uses instead; empty if there is none
}

// Shortage returns nil unless the shell has taken the lock without the state directory.
func (s *Session) Shortage() *Shortage { return s.shortage }

// reasonIn returns the end of a program's last error message.
func reasonIn(stderr string) string {
	return strings.TrimSpace(stderr[strings.LastIndex(stderr, ":")+1:])
}

const spareParents = "/run /tmp /dev/shm"

// findSpare sets _disk to the state directory, and hrun_state to the spare one if that is in use. It
// defines _spared, which succeeds if there is a spare directory, and sets _spare to it. The name is hidden,
// since a play that frees space may remove /tmp/*. It needs [runas.OwnDirectory].
const findSpare = `
_disk=$hrun_state _s=$hrun_state/ _sparename=.hrun
while [ -n "$_s" ]; do _sparename=$_sparename+${_s%%/*} _s=${_s#*/}; done
_spared() {
  for _spare in ` + spareParents + `; do
    _spare=$_spare/$_sparename
    if _own "$_spare"; then return 0; fi
  done
  return 1
}
if _spared && [ -d "$_spare/.copied" ]; then hrun_state=$_spare; fi`

// onDiskOrSpare is like [onDisk], and also works with a spare directory. Few shells need it, so it
// is only sent to those.
//
// A directory that is another user's, or a path that cannot be one, is a mistake in the settings, and
// is refused. Going on would hide the lock and the pending handlers of those who can use it.
//
// A run that started before the disk was full holds the lock there, so _guard heeds that. It also shares
// that lock on descriptor 3, unless a one-shot shell needs this, to keep out versions that know no spare directory.
//
// A copy gets its name only once it is complete. Tasks write to their records, so _record selects those
// for copying: a small file, or a small directory of files. What a guard uses in the background stays a link.
//
// The directory .copied has the name of each pending handler that was copied, and exists only once all are.
// .linked has that of each other entry, in a file with the checksums of a copy. _restore skips such a copy
// if it is unchanged. What is missing from the spare directory has been removed since, so _restore removes
// it from the disk too. It deletes those lists first, or half a spare directory would cost the disk its
// pending handlers. A recent upload may still be needed under its name, so it delays _restore.
//
// The lock on the disk identifies the machine. If there was none, .nolock says that the spare one does
// so for as long as it exists.
const onDiskOrSpare = `case $_disk in /*) ;; *) _disk=$PWD/$_disk ;; esac
_writable() {
  mkdir -p "$_disk" && _open || return
  echo | tee "$_disk/.room.$$" >/dev/null; _s=$?
  rm -f "$_disk/.room.$$"
  return $_s
}
_mistaken() {
  case $_why in
    *'ot a directory' | *'s a directory' | *'File exists' | *'No such file or directory') ;;
    *'ermission denied' | *'not permitted') [ ! -O "$_disk" ] || { [ -e "$_disk/lock" ] && [ ! -O "$_disk/lock" ]; } ;;
    *) return 1 ;;
  esac
}
_create() {
  for _new in ` + spareParents + `; do
    _new=$_new/$_sparename
    if mkdir -m 700 "$_new"; then _room "$_new" || rmdir "$_new"; fi
    ! _spared || return 0
  done
  return 1
} 2>/dev/null
_guard() {
  _at=9 _in=$_disk/lock
  [ -r "$_in" ] || return 0
  ! _rivals "$_in" "" || return 1
  [ -z "${_pinned-}" ] && command -v flock >/dev/null || return 0
  exec 3<"$_in"
  flock -s -n 3 3<&3 2>/dev/null
}
_sums() { find "./$1" -type f -exec sha256sum {} + | sort; }
_record() {
  case $1 in run | *.log) return 1 ;; esac
  [ ! -L "$1" ] && { [ -f "$1" ] || [ -d "$1" ]; } || return
  for _s in "$1"/*; do [ -f "$_s" ] || [ ! -e "$_s" ] || return; done
  set -- $(du -sk "./$1")
  [ "${1:-unknown}" -le 256 ]
}
_duplicate() {
  _part=$_spare/.partial.$$
  rm -rf "$_part"
  cp -Rp "./$1" "$_part" && { [ -e "$_spare/$1" ] || mv -fT "$_part" "$_spare/$1"; }
  rm -rf "$_part"
  [ -e "$_spare/$1" ]
}
_import() (
  mkdir -p "$_spare/owed" "$_spare/.linked" || exit
  cd "$_disk" || { mkdir -p "$_spare/.copied"; exit; }
  for f in owed/to-*; do
    [ -f "$f" ] && [ ! -e "$_spare/.copied/${f#*/}" ] || continue
    _duplicate "$f" || exit
  done
  for f in *; do
    case $f in lock | lock[-.]* | upload-* | job.* | owed) continue ;; esac
    [ ! -d "$_spare/.copied" ] && [ -e "$f" ] && [ ! -e "$_spare/.linked/$f" ] || continue
    _record "$f" && _duplicate "$f" || [ -e "$_spare/$f" ] || ln -sn "$_disk/$f" "$_spare/$f" || continue
    { [ -L "$_spare/$f" ] || _sums "$f"; } >"$_spare/.linked/$f"
  done
  mkdir -p "$_spare/.copied" || exit
  for f in owed/to-*; do [ ! -e "$_spare/$f" ] || true >"$_spare/.copied/${f#*/}" || exit; done
) 2>/dev/null
_restore() (
  cd "$_spare" && exec 9<>lock || exit
  ! command -v flock || flock -n 9 9>&9 || exit
  ! _announced 9 "$_spare/lock" && [ -f lock ] && [ -z "$(find . -name 'upload-*' -mmin -60)" ] || exit
  mkdir -p "$_disk/owed" || exit
  for f in * owed/to-*; do
    case $f in lock | lock[-.]* | upload-* | owed) continue ;; esac
    [ -e "$f" ] && [ ! -L "$f" ] || continue
    [ ! -e ".linked/$f" ] || [ "$(_sums "$f")" != "$(cat ".linked/$f")" ] || continue
    cp -Rp "$f" "$_disk/${f%"${f##*/}"}" && ` + string(atomicwrite.Sync) + ` "$_disk/$f" || exit
  done
  ` + string(atomicwrite.Sync) + ` "$_disk/owed" "$_disk"
  for f in .copied/to-*; do [ -e "owed/${f#*/}" ] || rm -f "$_disk/owed/${f#*/}"; done
  for f in .linked/*; do
    [ -e "${f#*/}" ] || rm -f "$_disk/${f#*/}"
    while read -r _s _name; do [ -e "$_name" ] || rm -f "$_disk/$_name"; done <"$f"
  done
  rm -rf .copied .linked && rm -rf "$_spare"
) >/dev/null 2>&1
_inspare() {
  hrun_state=$_spare
  _open && _take && { _import || return 4; }
} 2>/dev/null
_identity() {
  if [ -n "$_spare" ]; then
    [ -e "$_disk/lock" ] || true >"$_spare/.nolock"
    if [ -e "$_spare/.nolock" ] && stat -c %d:%i "$_spare/lock"; then return; fi
  fi
  stat -c %d:%i "$_disk/lock" || stat -c %d:%i "$_lock"
} 2>/dev/null
_release() { exec 4>&- 5>&- 9>&-; [ -n "${_pinned-}" ] || exec 3<&-; }
_try() {
  _release
  hrun_state=$_disk
  if _why=$(_writable 2>&1); then
    ! _spared || _restore
    if ! _spared; then
      _open && _take || return
      ! _spared
      return
    fi
  elif _mistaken; then
    printf '%s\n' "$_why" >&2
    return 3
  fi
  _spared || _create || _spare=
  _guard && [ -n "$_spare" ] && _inspare
  _got=$?
  _id=$(_identity)
  case $_got in
    0) printf '%s\n' "$_why" >&2; return 5 ;;
    1) [ -z "$_spare" ] || { _release; return 1; } ;;
  esac
  _release
  [ -z "$_spare" ] || _spared || return 1
  hrun_state=$_disk
  _guard || return
  hrun_stateless=1
  printf '%s\n' "${_why:-the spare directory is full}" >&2
  return 6
}`
