package runas

// SystemPath is what the PATH of every task's script begins with.
const SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// DefaultState sets hrun_state to the current user's state directory, unless it has a value.
const DefaultState = `if [ -n "$hrun_state" ]; then :
elif [ "$(id -u)" = 0 ]; then hrun_state=/var/lib/hrun
else hrun_state=$HOME/.local/state/hrun
fi`

// PythonLocale is for a program that Ansible starts from Python. If there is no locale, Python
// chooses UTF-8 for itself and its children (PEP 538).
const PythonLocale = `case ${LC_ALL:+set}${LC_CTYPE:-${LANG:-C}} in (C | POSIX)
	if [ -d /usr/lib/locale/C.utf8 ] || [ -d /usr/lib/locale/C.UTF-8 ]; then export LC_CTYPE=C.UTF-8; fi
esac
`
