package recordscript

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/hostrecord"
)

// What a run keeps at most. The manual states these.
const (
	maxChangeBytes = 64 << 20  // of the copies of one change, and of a file that gets a digest
	maxRunBytes    = 256 << 20 // of all its copies
	maxTreePaths   = hostrecord.MaxTreePaths
	maxPaths       = 20_000 // of one shell

	// Files over 1 MiB get digests only up to this many bytes, before a change and again after it. Reading
	// all of a large tree would exceed the time that the host has for its record.
	maxDigestBytes = 256 << 20

	leastFreeToCopy = 128 << 20 // bytes; a chain also uses at most a tenth of what is free beyond that
	leastFreeInodes = 4 * maxTreePaths
)

// Functions defines the shell functions that write the record. A shell needs them once.
//
// They run in the shell itself, so that a new file costs no process, and so that they can remember the
// paths of a change. So nothing in them may exit, read standard input, or leave a setting changed. All
// names start with _rec_. Path number N has these variables:
//
//	_rec_pN  the path
//	_rec_cN  the change that it belongs to, or "-"
//	_rec_aN  its task's name for it, escaped, or "-"
//	_rec_tN  what stat(1) has just printed, "absent", or nothing if that has failed
//	_rec_bN  its digest from before the change, if it was a file, or "absent"
//	_rec_lN  the link that it was reached through, if any
//	_rec_gN  of a tree: the index of git from before the change
//	_rec_mN  of a tree: its members; see [Entry.membersBelow]
//	_rec_hN  its digest
//	_rec_kN  its copy
//
// _rec_why is the first problem of the chain, and _rec_bad that of the present change. _rec_unlisted is set
// if that change has a tree that could not be listed. _rec_how has the letter of its scope, "k" if it must keep
// all its files, and "g" if it is a checkout of git.
func Functions() string {
	return source + fmt.Sprintf("_rec_maxchange=%d _rec_maxrun=%d _rec_maxtree=%d _rec_maxpaths=%d _rec_maxsums=%d _rec_tolog=%d _rec_tocopy=%d _rec_inodes=%d\n",
		maxChangeBytes, maxRunBytes, maxTreePaths, maxPaths, maxDigestBytes, hostrecord.LeastFree>>10, leastFreeToCopy>>10, leastFreeInodes)
}

const source = basics + opening + reading + temporaries + locating + creating + keeping + leaving

// basics defines these functions:
//
//	_rec_fail REASON   notes a problem
//	_rec_do COMMAND    runs the command with its output in the log, if there is one
//	_rec_escape TEXT   sets _rec_e to the text as a field
//	_rec_watch PATH    gives the path the next number, _rec_n
const basics = `_rec_tab='	' _rec_nl='
' _rec_n=0 _rec_total=0 _rec_log= _rec_why= _rec_bad= _rec_begun= _rec_trees= _rec_todo= _rec_room= _rec_shut=
_rec_fail() { _rec_bad=${_rec_bad:-$1} _rec_why=${_rec_why:-$1}; }
_rec_do() { [ -z "$_rec_log" ] || { { "$@"; :; } >>"$_rec_log" || _rec_fail 'its log cannot be opened'; } </dev/null 2>/dev/null; }
_rec_print() { printf "$@" || _rec_fail 'its log cannot be written'; }
_rec_escape() {
  _rec_e=$1
  case $1 in *\\* | *"$_rec_tab"* | *"$_rec_nl"*) _rec_e= _rec_x=$1 ;; *) return 0 ;; esac
  while [ -n "$_rec_x" ]; do
    case $_rec_x in
      \\*) _rec_y='\\' _rec_x=${_rec_x#?} ;;
      "$_rec_tab"*) _rec_y='\t' _rec_x=${_rec_x#?} ;;
      "$_rec_nl"*) _rec_y='\n' _rec_x=${_rec_x#?} ;;
      *) _rec_y=${_rec_x%%\\*}; _rec_y=${_rec_y%%"$_rec_tab"*}; _rec_y=${_rec_y%%"$_rec_nl"*}; _rec_x=${_rec_x#"$_rec_y"} ;;
    esac
    _rec_e=$_rec_e$_rec_y
  done
}
_rec_watch() { _rec_n=$((_rec_n + 1)); eval "_rec_p$_rec_n=\$1 _rec_c$_rec_n=\$_rec_c _rec_b$_rec_n= _rec_l$_rec_n="; }
`

// opening defines these functions:
//
//	_rec_free          sets _rec_x to the KiB that are free in the current directory, and _rec_y to the inodes
//	_rec_open          sets _rec_dir and _rec_log, given _rec_id and _rec_head
//	_rec_begin LINES HOW   starts a change
//	_rec_stopped UNIT LINE   writes the line if systemd has the unit, and that does not run
//
// A limit on the size of files would kill the shell itself once the log has reached it.
const opening = `_rec_free() {
  _rec_y=$_rec_inodes
` + string(hostrecord.ReadFree) + `}
_rec_find() {
  [ "$hrun_state" = "$_disk" ] && [ -z "${hrun_stateless-}" ] || { echo 'the state directory is full or read-only'; exit 1; }
  [ "$(ulimit -f)" = unlimited ] || { echo 'the account has a limit on the size of files'; exit 1; }
  umask 077
` + string(hostrecord.Create) + `  _rec_free 2>/dev/null
  [ "$_rec_x" -ge $_rec_tolog ] && [ "$_rec_y" -ge 100 ] || { echo 'its disk is almost full'; exit 1; }
  _rec_x=000000 _rec_dir=
  for _rec_y in [0-9][0-9][0-9][0-9][0-9][0-9][-.]*; do
    [ ! -e "$_rec_y" ] || _rec_x=${_rec_y%%[-.]*}
    [ "${_rec_y#*-}" != "$_rec_id" ] || _rec_dir=$_rec_y
  done
  _rec_x=$((1$_rec_x + 1)) _rec_y=0
  if [ -n "$_rec_dir" ]; then _rec_y=$(du -sk "$_rec_dir"); else _rec_dir=${_rec_x#?}-$_rec_id; fi
  [ -d "$_rec_dir/kept" ] || mkdir -p "$_rec_dir/kept" || exit
  printf '\n%s' "$_rec_head" 3>>"$_rec_dir/ends" 4>>"$_rec_dir/written" >>"$_rec_dir/log" || exit
  printf 'opened\n%s\n%s\n' "$_rec_dir" "0${_rec_y%%[!0-9]*}"
  exit 0
}
_rec_open() {
  _rec_x=$(_rec_find </dev/null 2>&1)
  case $_rec_x in *opened"$_rec_nl"*) _rec_x=${_rec_x#*opened"$_rec_nl"} ;; *) _rec_x=${_rec_x##*"$_rec_nl"}; _rec_shut=${_rec_x:-it cannot be created}; return 0 ;; esac
  set -f; IFS=$_rec_nl; set -- $_rec_x; set +f; IFS=" $_rec_tab$_rec_nl"
  _rec_dir=` + string(hostrecord.Place) + `/$1
  _rec_log=$_rec_dir/log _rec_left=$((_rec_maxrun - (${2#0} + 0) * 1024))
}
_rec_begin() {
  _rec_flush
  _rec_bad= _rec_unlisted= _rec_onlyold= _rec_budget=$_rec_maxchange _rec_sums=$_rec_maxsums _rec_how=$2 _rec_c=- _rec_begun=1
  [ -n "$_rec_log$_rec_shut" ] || _rec_open
  if [ $_rec_total -ge $_rec_maxpaths ]; then
    _rec_do _rec_print 'change\tlimit\t0\t-\tthe rest of the run\t-\tw\ttoo many paths to record\t-\t-\t.\nend\t.\n'
    _rec_log= _rec_shut='the run changes too many paths'
  fi
  [ -n "$_rec_log" ] || _rec_fail "$_rec_shut"
  _rec_do _rec_print %s "$1"
}
_rec_stopped() {
  _rec_x=$(exec systemctl show -p LoadState,ActiveState -- "$1")
  case $_rec_x in *LoadState=loaded*) ;; *) return 0 ;; esac
  case $_rec_x in *ActiveState=inactive* | *ActiveState=failed*) _rec_print %s "$2" ;; esac
}
`

// reading defines functions that take the numbers of paths. The first two start one process for all of them.
//
//	_rec_stat N...   sets _rec_tN
//	_rec_sum N...    sets _rec_hN
//	_rec_state N     sets _rec_state to the fields of a state, and _rec_e to the escaped path
//
// A path in a live directory may vanish at any time, so stat(1) is repeated for each path if it fails for one.
// In the output of sha256sum(1), GNU starts a line with a backslash if it has escaped the name, and BusyBox
// leaves a newline as it is.
const reading = `_rec_stat() {
  _rec_words= _rec_list=
  for _rec_i do
    eval "_rec_p=\$_rec_p$_rec_i _rec_t$_rec_i=absent"
    if [ -e "$_rec_p" ] || [ -L "$_rec_p" ]; then _rec_words="$_rec_words \"\$_rec_p$_rec_i\"" _rec_list="$_rec_list $_rec_i"; fi
  done
  [ -n "$_rec_list" ] || return 0
  _rec_x=$(eval "exec stat -c '%f:%s|%a	%u	%g	%s	%Y|%i	%h %z' $_rec_words") || {
    [ $# = 1 ] || { for _rec_i do _rec_stat $_rec_i; done; return 0; }
    [ -e "$_rec_p" ] || [ -L "$_rec_p" ] || return 0
    _rec_x=
  }
  set -f; IFS=$_rec_nl; set -- $_rec_x; set +f; IFS=" $_rec_tab$_rec_nl"
  for _rec_i in $_rec_list; do eval "_rec_t$_rec_i=\${1-}"; [ $# = 0 ] || shift; done
}
_rec_size() { _rec_size=${1%%|*}; _rec_size=${_rec_size#*:}; case $1 in 8???:*) _rec_must || [ "$_rec_size" -le $_rec_maxchange ] ;; *) return 1 ;; esac; }
_rec_must() { case $_rec_how in [wr]k) ;; *) return 1 ;; esac; }
_rec_sum() {
  _rec_words= _rec_list=
  for _rec_i do
    eval "_rec_p=\$_rec_p$_rec_i _rec_x=\$_rec_t$_rec_i _rec_h$_rec_i=-"
    _rec_size "$_rec_x" && [ -r "$_rec_p" ] || continue
    if [ "$_rec_size" -gt 1048576 ] && ! _rec_must; then
      [ "$_rec_size" -le $_rec_sums ] || continue
      _rec_sums=$((_rec_sums - _rec_size))
    fi
    case $_rec_p in
      *"$_rec_nl"*) _rec_x=$(exec sha256sum <"$_rec_p") && eval "_rec_h$_rec_i=\${_rec_x%% *}" ;;
      *) _rec_words="$_rec_words \"\$_rec_p$_rec_i\"" _rec_list="$_rec_list $_rec_i" ;;
    esac
  done
  [ -n "$_rec_list" ] || return 0
  _rec_x=$(eval "exec sha256sum $_rec_words") || return 0
  set -f; IFS=$_rec_nl; set -- $_rec_x; set +f; IFS=" $_rec_tab$_rec_nl"
  for _rec_i in $_rec_list; do [ $# != 0 ] || break; _rec_x=${1%% *}; eval "_rec_h$_rec_i=\${_rec_x#\\\\}"; shift; done
}
_rec_state() {
  eval "_rec_p=\$_rec_p$1 _rec_t=\$_rec_t$1 _rec_e=\$_rec_h$1"
  case $_rec_t in
    '' | absent) _rec_state="${_rec_t:--}	-	-	-	-	-	-"; _rec_escape "$_rec_p"; return 0 ;;
    8???:*) _rec_state=file ;;
    4???:*) _rec_state=directory ;;
    a???:*) _rec_state=link; _rec_x=$(readlink "$_rec_p" && echo .) || { eval "_rec_t$1="; _rec_state "$1"; return 0; }; _rec_escape "${_rec_x%?.}" ;;
    *) _rec_state=special ;;
  esac
  _rec_t=${_rec_t#*|}
  _rec_state="$_rec_state	${_rec_t%|*}	$_rec_e"
  _rec_escape "$_rec_p"
}
`

// locating defines these functions, which record paths for the change _rec_c:
//
//	_rec_add PATH NAME     records one that has no links above it; if it exists, _rec_keep has to follow
//	_rec_locate PATH       sets _rec_at to the path without links above it, and records its missing parents
//	_rec_list N            watches all below the last path, or fails and sets _rec_x to the reason
//	_rec_tree              records those; of a directory that the run has created and now removes, it copies only older files
//	_rec_path KIND PATH    KIND has "t" for a tree, and "f" if a link there is followed; _rec_at is empty if that fails
//	_rec_entries NAME...   records the entries that the last tree does not have yet
//	_rec_named PATH        has it read after the change, which names it but has no entry for it
//	_rec_files DIR (CHANGE BASE NAME)...   for the files of a series
const locating = `_rec_named() { [ -e "$1" ] || [ -L "$1" ] || return 0; _rec_locate "$1" && _rec_watch "$_rec_at" && eval "_rec_c$_rec_n=-"; }
_rec_add() {
  _rec_watch "$1"
  _rec_a=-
  [ "$1" = "$2" ] || { _rec_escape "$2"; _rec_a=$_rec_e; }
  if [ -e "$1" ] || [ -L "$1" ]; then eval "_rec_a$_rec_n=\$_rec_a"; _rec_todo="$_rec_todo $_rec_n"; return 0; fi
  eval "_rec_b$_rec_n=absent"
  _rec_escape "$1"
  _rec_print 'before\t%s\tabsent\t-\t-\t-\t-\t-\t-\t-\t%s\t%s\t.\n' "$_rec_c" "$_rec_e" "$_rec_a"
}
_rec_lose() { _rec_escape "$2"; _rec_print 'lost\t%s\t%s\t%s\t.\n' "$_rec_c" "$1" "$_rec_e"; }
_rec_locate() {
  _rec_at=${1%/*} _rec_rest=/${1##*/}
  while [ -n "$_rec_at" ] && [ ! -e "$_rec_at" ]; do _rec_rest=/${_rec_at##*/}$_rec_rest _rec_at=${_rec_at%/*}; done
  _rec_x=$_rec_at
  until [ -z "$_rec_x" ] || [ -L "$_rec_x" ] || [ "${_rec_x##*/}" = .. ]; do _rec_x=${_rec_x%/*}; done
  [ -z "$_rec_x" ] || { _rec_at=$(cd -P "$_rec_at" && printf '%s.' "$PWD") && _rec_at=${_rec_at%.} && _rec_at=${_rec_at%/}; } || return
  [ ! -d "$_rec_at/" ] || [ -x "$_rec_at/" ] || return
  case $_rec_rest/ in */../*) return 1 ;; esac
  while [ "${_rec_rest%/*}" ]; do
    _rec_rest=${_rec_rest#/}
    _rec_at=$_rec_at/${_rec_rest%%/*} _rec_rest=/${_rec_rest#*/}
    _rec_add "$_rec_at" "$_rec_at"
  done
  _rec_at=$_rec_at$_rec_rest
}
_rec_list() {
  _rec_top=$_rec_n _rec_j=$_rec_n
  while [ $_rec_j -le $_rec_n ]; do
    eval "_rec_d=\$_rec_p$_rec_j"
    _rec_j=$((_rec_j + 1))
    [ -d "$_rec_d" ] && [ ! -L "$_rec_d" ] || continue
    _rec_x=
    [ -r "$_rec_d" ] && [ -x "$_rec_d" ] || _rec_x='a directory in it cannot be read'
    [ ! "$_rec_d" -ef "$_disk" ] || _rec_x='it holds the state directory'
    _rec_d=${_rec_d%/}
    [ -n "$_rec_x" ] || for _rec_p in "$_rec_d"/* "$_rec_d"/.[!.]* "$_rec_d"/..?*; do
      [ -e "$_rec_p" ] || [ -L "$_rec_p" ] || continue
      [ $((_rec_n - _rec_top)) -lt $_rec_maxtree ] || { _rec_x="it holds more than $_rec_maxtree paths"; break; }
      _rec_watch "$_rec_p"
    done
    [ -z "$_rec_x" ] || { _rec_n=$_rec_top; return 1; }
  done
}
_rec_tree() {
  _rec_list || { _rec_lose "$_rec_x" "$_rec_at"; _rec_unlisted=1; return 0; }
  _rec_escape "$_rec_at"
  if [ $_rec_how = r ] && [ $_rec_n != $_rec_top ] && grep -qFx "$_rec_e" "$_rec_dir/written"; then _rec_onlyold=1; fi
  _rec_j=$_rec_top _rec_d=
  while [ $_rec_j -lt $_rec_n ]; do
    _rec_j=$((_rec_j + 1))
    eval "_rec_q=\$_rec_p$_rec_j _rec_a$_rec_j=-"
    [ "${_rec_q%/*}" = "$_rec_d" ] || _rec_keep
    _rec_d=${_rec_q%/*} _rec_todo="$_rec_todo $_rec_j"
  done
  _rec_keep
  case $_rec_how in w*) ;; *) return 0 ;; esac
  _rec_escape "$_rec_at"
  _rec_print 'tree\t%s\t%s\t.\n' "$_rec_c" "$_rec_e"
  _rec_tracked
  eval "_rec_m$_rec_top=\$_rec_members _rec_g$_rec_top=\$_rec_index"
  _rec_trees="$_rec_trees $_rec_top"
}
_rec_path() {
  if ! _rec_locate "$2"; then
    _rec_fail "$2 cannot be read"
    _rec_escape "$3"
    _rec_print 'before\t%s\t-\t-\t-\t-\t-\t-\t-\t-\t%s\t-\t.\n' "$_rec_c" "$_rec_e"
    _rec_lose 'it cannot be read' "$3"
    _rec_at=
    return 0
  fi
  if [ $_rec_how = r ] && _rec_temporary "$3"; then
    if [ -d "$_rec_at" ]; then _rec_onlyold=1; _rec_add "$_rec_at" "$3"; _rec_keep; _rec_tree; else _rec_named "$_rec_at"; fi
    _rec_escape "$_rec_at"
    _rec_print 'temp\t%s\t%s\t.\n' "$_rec_c" "$_rec_e"
    _rec_unlisted=1
    return 0
  fi
  _rec_add "$_rec_at" "$3"
  case $1 in *f*)
    if [ -L "$_rec_at" ] && _rec_x=$(readlink -f "$_rec_at" && echo .); then
      _rec_d=$_rec_at _rec_at=${_rec_x%?.}
      _rec_add "$_rec_at" "$3"
      eval "_rec_l$_rec_n=\$_rec_d"
    fi
  esac
  _rec_keep
  case $1 in *t*) _rec_tree ;; esac
}
_rec_entries() {
  [ -z "$_rec_bad$_rec_unlisted" ] || return 0
  for _rec_q do _rec_q=$_rec_at/$_rec_q; [ -e "$_rec_q" ] || [ -L "$_rec_q" ] || _rec_add "$_rec_q" "$_rec_q"; done
}
_rec_files() {
  _rec_c=$2
  _rec_locate "$1/." || { _rec_fail "$1 cannot be read"; return 0; }
  _rec_at=${_rec_at%/.} _rec_d=$1
  shift
  while [ $# -ge 3 ]; do _rec_c=$1; _rec_add "$_rec_at/$2" "${3:-$_rec_d/$2}"; shift 3; done
  _rec_keep
}
`

// keeping defines _rec_keep, which copies the files among the paths _rec_todo, and then writes the before lines of
// all. Those files have different base names. A line names a copy only once that is complete. _rec_wanted tests
// whether an undo needs the file _rec_p, whose status is _rec_x, and whether that is within the limits.
//
// Hardening roles search the whole disk for files that are set-ID, writable by all or without an owner, and
// change them. So that they come to an end, a copy is never copied again, and _rec_disarm COPY STAT clears
// those bits. It fails for a copy with another mode, which may be of a file that a user has swapped in.
const keeping = `_rec_space() {
  [ -z "$_rec_room" ] || return 0
  _rec_room=$(cd "$_rec_dir" && _rec_free &&
    if _rec_must; then echo $(((_rec_x - _rec_tolog) * 1024)); else [ "$_rec_y" -ge $_rec_inodes ] && echo $(((_rec_x - _rec_tocopy) * 102)); fi) || _rec_room=0
}
_rec_wanted() {
  _rec_size "$_rec_x" || return
  ! _rec_must || return 0
  [ -z "$_rec_onlyold" ] || _rec_predates "$_rec_p" || return
  case $_rec_how:$_rec_p in a* | */` + hostrecord.Name + `/[0-9]*/kept/*) return 1 ;; esac
  _rec_escape "$_rec_p"
  [ -n "$_rec_own" ] || [ ! -s "$_rec_dir/written" ] || _rec_own=$_rec_nl$(exec grep -F "${_rec_e%/*}/" "$_rec_dir/written")$_rec_nl
  case $_rec_own in *"$_rec_nl$_rec_e$_rec_nl"*) return 1 ;; esac
  [ "$_rec_size" -le $_rec_budget ] && [ "$_rec_size" -le $_rec_left ]
}
_rec_disarm() {
  set -- "$1" "${2#*|}"
  set -- "$1" "${2%%"$_rec_tab"*}"
  case $2 in [2-7]??? | *[2367]) ;; *) return 0 ;; esac
  [ -f "$1" ] && [ ! -L "$1" ] && { [ ! -O / ] || [ "$(exec stat -c %a "$1")" = "$2" ]; } && chmod ug-s,o-w "$1"
}
_rec_keep() {
  [ -n "$_rec_todo" ] || return 0
  _rec_stat $_rec_todo
  _rec_sum $_rec_todo
  _rec_words= _rec_list= _rec_count=0 _rec_own=
  for _rec_i in $_rec_todo; do
    eval "_rec_p=\$_rec_p$_rec_i _rec_x=\$_rec_t$_rec_i _rec_k$_rec_i=-"
    [ -n "$_rec_x" ] || _rec_fail 'a path cannot be read'
    _rec_wanted || continue
    _rec_space
    [ $((_rec_size + 4096)) -le $_rec_room ] || { _rec_fail 'its disk has too little room for copies'; continue; }
    _rec_budget=$((_rec_budget - _rec_size)) _rec_left=$((_rec_left - _rec_size)) _rec_room=$((_rec_room - _rec_size - 4096))
    _rec_words="$_rec_words \"\$_rec_p$_rec_i\"" _rec_list="$_rec_list $_rec_i" _rec_count=$((_rec_count + 1)) _rec_slot=kept/$_rec_c.$_rec_i
  done
  if [ $_rec_count != 0 ] && ! { { [ $_rec_count = 1 ] || mkdir "$_rec_dir/$_rec_slot"; } && eval "cp -a $_rec_words \"\$_rec_dir/\$_rec_slot\""; }; then
    rm -rf "$_rec_dir/$_rec_slot"
    _rec_fail 'a file cannot be copied'
    _rec_list=
  fi
  for _rec_i in $_rec_list; do
    eval "_rec_p=\$_rec_p$_rec_i _rec_t=\$_rec_t$_rec_i"
    if [ $_rec_count = 1 ]; then _rec_p=$_rec_slot; else _rec_p=$_rec_slot/${_rec_p##*/}; fi
    _rec_disarm "$_rec_dir/$_rec_p" "$_rec_t" || { rm -rf "$_rec_dir/$_rec_p"; _rec_fail 'a file cannot be copied'; continue; }
    _rec_escape "$_rec_p"
    eval "_rec_k$_rec_i=\$_rec_e"
  done
  for _rec_i in $_rec_todo; do
    _rec_state $_rec_i
    eval "_rec_x=\$_rec_c$_rec_i _rec_y=\$_rec_k$_rec_i _rec_a=\$_rec_a$_rec_i"
    case $_rec_state in file*) _rec_t=${_rec_t##*|}; _rec_a="$_rec_a	${_rec_t%% *}"; eval "_rec_b$_rec_i=\$_rec_h$_rec_i" ;; esac
    _rec_print 'before\t%s\t%s\t%s\t%s\t%s\t.\n' "$_rec_x" "$_rec_state" "$_rec_y" "$_rec_e" "$_rec_a"
  done
  _rec_todo=
}
`
