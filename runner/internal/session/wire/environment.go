package wire

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Prologue returns what the scripts of a step start with. The login may be nil; otherwise the shell
// needs [Batch.Enter].
func Prologue(l *program.Login) sh.Script {
	const enter = `eval "$hrun_enter"` + "\n"
	switch {
	case l == nil:
		return ""
	case l.RootHome:
		return "HOME=~root\n" + enter
	}
	return enter
}

// Enter prepares the shell for scripts with a login, in this batch and all later ones.
func (b *Batch) Enter() { b.define(entering + starting) }

// entering sets hrun_enter to a script that restores the login's umask and PATH. It appends the
// directories that Ansible searches too, and those of the basic tools.
//
// A module of Ansible has Python in place of those tools, so it works even if the login's PATH has
// something else by their names. A function then leads to the system's, also through find and xargs.
// A relative entry may have any of them, since scripts enter the directories of other users.
// A task that sets PATH itself runs the script again, and gets no further functions.
const entering = `hrun_enter='umask $hrun_umask
if [ "$PATH" != "${_entered-}" ]; then
  PATH=${hrun_tools-}$hrun_path _d=$hrun_path:
  for _s in /sbin /usr/sbin /usr/local/sbin /usr/bin /bin; do case :$_d in *:$_s:*) ;; *) PATH=$PATH:$_s ;; esac; done
  [ -z "${_entered-}" ] || _d=
  _entered=$PATH
  while _s=${_d%%:*} _d=${_d#*:}; [ "$_s$_d" ] && [ "$_s" != /usr/bin ]; do
    case :` + runas.SystemPath + `: in *:"$_s":*) continue ;; esac
    for _t in ` + basicTools + `; do
      case $_s in /*) [ -x "$_s/$_t" ] || continue ;; esac
      for _t in $_t find xargs; do
        eval "$_t() { PATH=\${hrun_tools-}/usr/bin:/bin:\$PATH command $_t \"\$@\"; }"
      done
    done
  done
fi'
`

const basicTools = "awk base64 basename cat chgrp chmod chown cmp cp cut date dd dirname find grep head id ln ls md5sum mkdir mktemp mv od " +
	"readlink rm rmdir sed sha1sum sha256sum sort stat sync tail tee touch tr uname wc xargs"

// starting sets two variables to commands that run their arguments with exactly the login's PATH.
//
//	hrun_start     in the login's locale
//	hrun_parsable  in one that has no translations, and UTF-8 if possible
const starting = `hrun_start=_start hrun_parsable=_parsable
_launch() {
  _s=$PATH PATH=$hrun_path _d=$1
  shift
  command -v "$_d" >/dev/null || _d=$(PATH=$_s; command -v "$_d" || printf %s "$_d")
  unset hrun_tools OLDPWD
  exec "$_d" "$@"
}
_start() (
  if [ -n "$hrun_locale" ]; then LC_ALL=$hrun_locale; else unset LC_ALL; fi
` + runas.PythonLocale + `  _launch "$@"
)
_parsable() (
  for _s in C.utf8 C.UTF-8 C; do [ ! -d /usr/lib/locale/$_s ] || break; done
  export LANG=$_s LANGUAGE=$_s LC_ALL=$_s LC_CTYPE=$_s LC_MESSAGES=$_s
  _launch "$@"
)
`
