package runas

// SystemPath is what the PATH of every task's script begins with.
const SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// DefaultState sets hrun_state to the current user's state directory, unless it has a value.
const DefaultState = `if [ -n "$hrun_state" ]; then :
elif [ "$(id -u)" = 0 ]; then hrun_state=/var/lib/hrun
else hrun_state=$HOME/.local/state/hrun
fi`

// OwnDirectory defines _own, which succeeds for a directory that only the user can write to. It is for
// those in sticky directories, such as /tmp. Between two tests of the shell, another user could swap a
// directory for a link to one of ours, so the type and the owner have to come from one call of ls.
const OwnDirectory = `_own() {
  [ -d "$1" ] && [ -O "$1" ] || return
  set -- $(LC_ALL=C ls -ldn "$1")
  case ${1-} in d????-??-*) [ "$3" = "$(id -u)" ] ;; *) return 1 ;; esac
}
`

// PythonLocale is for a program that Ansible starts from Python. If there is no locale, Python
// chooses UTF-8 for itself and its children (PEP 538).
const PythonLocale = `case ${LC_ALL:+set}${LC_CTYPE:-${LANG:-C}} in (C | POSIX)
	if [ -d /usr/lib/locale/C.utf8 ] || [ -d /usr/lib/locale/C.UTF-8 ]; then export LC_CTYPE=C.UTF-8; fi
esac
`
