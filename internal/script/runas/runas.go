// Package runas builds scripts that run as another user, and defines the environment that
// a script gets from any user.
package runas

import (
	"cmp"
	"fmt"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// form matches names that need no quoting after a tilde, including those of a
// directory service, such as ann@corp.example or 4711ann.
var form = lazyregexp.New(`^[0-9]{0,31}[A-Za-z_][A-Za-z0-9_.-]{0,63}(@[A-Za-z0-9][A-Za-z0-9.-]{0,127})?$`)

// Check validates a user name. Empty means the current user.
func Check(user string) error {
	if user != "" && !form().MatchString(user) {
		return fmt.Errorf("%q is not a valid user name", user)
	}
	return nil
}

// User wraps script to run in sh as the user, in /, with the user's HOME and no
// standard input. If the user does not exist, missing runs instead. If the name
// is empty or fails [Check], the script runs as the current user.
//
// The script is passed on standard input, which has no size limit, as one
// compound command, so that it is read completely before it runs. It inherits
// exported variables.
func User(user string, missing, script sh.Script) sh.Script {
	if user == "" || Check(user) != nil {
		return sh.Subshell(script)
	}
	return sh.Subshell(define(user, missing, "") + sh.Feed([]byte(compound(script)), "as 'exec sh'"))
}

// Task is like [User] for a whole script of a task. It fails if the user does not exist,
// and uses sudo if the current user is not root. The script gets the variables of a task:
// the user's own state directory, and the user's own copy of an upload.
func Task(user string, script sh.Script) sh.Script {
	if user == "" {
		return script
	}
	u := sh.Word(user)
	missing := sh.Cmd("echo", "there is no user "+user) + " >&2; exit 1"
	sudo := `	unset hrun_state
	if [ "$(id -u)" != 0 ]; then as() { sudo -n -H -u ` + u + ` -- sh -c "$1"; }; fi
`
	inner := compound(`umask 022
export LC_ALL=C PATH="` + SystemPath + `:$PATH"
` + DefaultState + `
if [ -n "$hrun_upload" ]; then trap 'rm -f "$hrun_upload"' 0; trap 'exit 143' HUP TERM; fi
` + sh.Subshell(cmp.Or(script, ":")))
	return sh.Subshell("export hrun_state\n" + define(user, missing, sudo) + `if [ -n "$hrun_upload" ]; then
	hrun_upload=$(as 'f=$(mktemp /var/tmp/hrun.XXXXXX) && { cat >"$f" && echo "$f" || ! rm -f "$f"; }' <"$hrun_upload") || exit
fi
{ ` + passLogin + `echo "hrun_ahead=$hrun_ahead hrun_upload=$hrun_upload"; printf %s ` + sh.Word(string(inner)) + `; } | as 'exec sh'`)
}

// passLogin prints the assignments by which the other user's shell knows the login's directory, and the
// umask that sudo would make of the login's.
const passLogin sh.Script = `case $hrun_login in *\'*) ;; *) printf "hrun_login='%s' " "$hrun_login" ;; esac
printf 'hrun_umask=%04o ' $((0${hrun_umask:-22} | 022))
`

func compound(script sh.Script) sh.Script { return "{ cd /\n" + script + "\nexit\n} </dev/null\n" }

// define defines the function "as", which runs its argument as the user. If that is
// another user, other runs last.
//
// util-linux setpriv(1) only changes the IDs. busybox setpriv, recognizable as
// a link, cannot, but busybox su(1) is just as minimal.
func define(user string, missing, other sh.Script) sh.Script {
	u := sh.Script(user)
	return `h=~` + u + `
case $h in "~"*) ` + missing + `
exit ;; esac
export HOME="$h" USER=` + u + ` LOGNAME=` + u + `
as() { sh -c "$1"; }
if [ "$(id -un)" != ` + u + ` ]; then
	ids=$(id ` + u + `) && uid=${ids#uid=} gid=${ids#*gid=} setpriv=$(command -v setpriv) || setpriv=
	if [ -n "$setpriv" ] && [ ! -L "$setpriv" ]; then
		as() { setpriv --reuid="${uid%%[!0-9]*}" --regid="${gid%%[!0-9]*}" --init-groups sh -c "$1"; }
	else
		as() { su -s /bin/sh ` + u + ` -c "$1"; }
	fi
` + other + `fi
`
}

// DefaultOwner stands, in the summary of a step, for the user that the task runs as. The task
// does not know that user, so the runner fills it in.
const DefaultOwner = "default owner"
