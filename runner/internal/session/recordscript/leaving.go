package recordscript

// leaving defines these functions:
//
//	_rec_done CHANGE...   writes that the changes have ended with $_rc and what they have left, and keeps $?
//	_rec_flush            writes the after lines of all paths, and forgets those
//	_rec_end              ends a chain, and prints any problem
//
// A change that has replaced a link has not written what that led to.
const leaving = relisting + `_rec_done() {
  _rec_status=$?
  [ $# = 0 ] || _rec_do _rec_print "done\\t%s\\t$_rc\\t.\\n" "$@"
  _rec_flush "$_rc"
  return $_rec_status
}
_rec_after() {
  _rec_sums=$_rec_maxsums _rec_from=1
  for _rec_q in $_rec_trees; do _rec_relist $_rec_q; done
  while [ $_rec_from -le $_rec_n ]; do
    _rec_q= _rec_j=$((_rec_from + 400))
    while [ $_rec_from -le $_rec_n ] && [ $_rec_from -lt $_rec_j ]; do _rec_q="$_rec_q $_rec_from" _rec_from=$((_rec_from + 1)); done
    _rec_stat $_rec_q
    _rec_sum $_rec_q
    for _rec_i in $_rec_q; do
      _rec_state $_rec_i
      [ -n "$_rec_t" ] || continue
      eval "_rec_c=\$_rec_c$_rec_i _rec_x=\$_rec_b$_rec_i _rec_y=\$_rec_h$_rec_i _rec_d=\$_rec_l$_rec_i"
      if [ -n "$_rec_d" ] && [ ! -L "$_rec_d" ]; then _rec_print 'other\t%s\t%s\t.\n' "$_rec_c" "$_rec_e"; _rec_c=-; fi
      _rec_print 'after\t%s\t%s\t%s\t.\n' "$_rec_state" "$_rec_e" "$_rec_c"
      case $_rec_state in file*) ;; absent*) _rec_y=absent ;; *) _rec_y= ;; esac
      case $1:$_rec_how:$_rec_c in 0:w*:*[0-9]) [ "$_rec_x" = "$_rec_y" ] || printf '%s\n' "$_rec_e" >>"$_rec_dir/written" ;; esac
    done
  done
}
_rec_flush() {
  _rec_named_randomly
  [ -z "$_rec_new" ] || _rec_do _rec_after_new "${1-}"
  [ $_rec_n = 0 ] || _rec_do _rec_after "${1-}"
  _rec_forget
  _rec_new=
}
_rec_forget() { _rec_total=$((_rec_total + _rec_n)) _rec_n=0 _rec_trees=; }
_rec_close() { _rec_print 'end\t.\n'; echo >>"$_rec_dir/ends"; }
_rec_end() {
  _rec_flush
  [ -z "$_rec_begun" ] || _rec_do _rec_close
  printf %s "$_rec_why"
  _rec_begun= _rec_why= _rec_room=
  [ $_rec_total -ge $_rec_maxpaths ] || _rec_shut=
}
`

// relisting defines these functions for the tree _rec_at, in which other programs may have written during its change:
//
//	_rec_relist N   watches the paths that the change has added to tree N, and disowns those of other programs
//	_rec_tracked    sets _rec_index to the index of git, or to nothing; a path is a line there, after a byte for its length
//	_rec_other      tests whether the path _rec_p is neither a member of the archive nor tracked by git
//	_rec_unclear    tests whether it is a checkout that had files before, and whose index does not tell git's from others
//
// Git itself is not run, since the repository may be another user's. Only versions 2 and 3 of its index have
// whole paths. Each submodule has its own, which counts if it is within the checkout. A length of 10 is a newline,
// so a line of that length may be a whole path.
const relisting = `_rec_print_index() {
  set -- "$1" "$1"/sharedindex.*
  [ -f "$1/index" ] && [ ! -e "$2" ] || return
  _rec_x=$(exec tr '\000\002\003' '\n22' <"$1/index")
  case $_rec_x in DIRC???2*) printf '%s\n' "$_rec_x" ;; *) false ;; esac
}
_rec_print_modules() {
  [ -f "./$1.gitmodules" ] || return 0
  sed -n 's/^[ 	]*path *= *//p' "./$1.gitmodules" | while read -r _rec_d; do
    case /$_rec_d/ in *//* | */./* | */../* | *[\"\\]*) exit 1 ;; esac
    _rec_d=$1$_rec_d/
    [ -e "./$_rec_d.git" ] || continue
    [ "$(cd -P "./$_rec_d" && pwd)/" = "$PWD/$_rec_d" ] && [ -f "./$_rec_d.git" ] && read -r _rec_x _rec_y <"./$_rec_d.git" || exit
    _rec_y=$(cd "./$_rec_d" && cd -P "$_rec_y" && pwd) || exit
    case $_rec_y in "$PWD"/.git/*) _rec_y=$(_rec_print_index "$_rec_y") ;; *) false ;; esac || exit
    printf ' .git\n%s\n' "$_rec_y" | while IFS= read -r _rec_x; do
      [ ${#_rec_x} != 10 ] || printf ' %s\n' "$_rec_d$_rec_x"
      [ -z "$_rec_x" ] || printf ' %s\n' "$_rec_d${_rec_x#?}"
    done
    _rec_print_modules "$_rec_d" || exit
  done
}
_rec_tracked() {
  _rec_index=
  [ "$_rec_how" = wg ] || return 0
  _rec_index=$(cd -P "$_rec_at" && _rec_print_index .git && _rec_print_modules '' && echo .) || _rec_index=
}
_rec_other() {
  _rec_x=${_rec_p#"$_rec_at"/}
  if [ -n "$_rec_members" ]; then
    case $_rec_members in *"$_rec_nl$_rec_x"[/"$_rec_nl"]*) return 1 ;; esac
  else
    [ -n "$_rec_index" ] && { [ -n "$_rec_older" ] || [ -e "$_rec_p" ]; } && [ "${_rec_x%%/*}" != .git ] || return
    case $_rec_index$_rec_older in *"$_rec_nl"?"$_rec_x"[/"$_rec_nl"]*) return 1 ;; esac
  fi
}
_rec_unclear() {
  [ "$_rec_how" = wg ] || return
  case $_rec_known in
    //) false ;;
    *//.git//*) [ -z "$_rec_index" ] || [ -z "$_rec_older" ] ;;
    *) [ -z "$_rec_index" ] ;;
  esac
}
_rec_relist() {
  eval "_rec_at=\$_rec_p$1 _rec_c=\$_rec_c$1 _rec_members=\$_rec_m$1 _rec_older=\$_rec_g$1"
  _rec_tracked
  _rec_i=$1 _rec_known=//
  while [ $((_rec_i += 1)) -le $_rec_n ]; do
    eval "_rec_p=\$_rec_p$_rec_i"
    case $_rec_p in "$_rec_at"/*) _rec_known=$_rec_known${_rec_p#"$_rec_at"/}// ;; *) break ;; esac
    _rec_other || continue
    _rec_escape "$_rec_p"
    _rec_print 'other\t%s\t%s\t.\n' "$_rec_c" "$_rec_e"
    eval "_rec_c$_rec_i=-"
  done
  if _rec_unclear; then _rec_lose 'the record cannot tell what git has written there from what other programs have' "$_rec_at"; fi
  _rec_watch "$_rec_at"
  _rec_list || _rec_lose "$_rec_x" "$_rec_at"
  _rec_i=$_rec_top _rec_j=$_rec_n _rec_n=$((_rec_top - 1))
  while [ $((_rec_i += 1)) -le $_rec_j ]; do
    eval "_rec_p=\$_rec_p$_rec_i"
    case $_rec_known in *"//${_rec_p#"$_rec_at"/}//"*) ;; *) _rec_other || _rec_watch "$_rec_p" ;; esac
  done
}
`
