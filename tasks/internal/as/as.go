// Package as builds scripts that run as another user.
package as

import (
	"fmt"
	"regexp"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// form matches names that need no quoting after a tilde, including those of a
// directory service, such as ann@corp.example or 4711ann.
var form = regexp.MustCompile(`^[0-9]{0,31}[A-Za-z_][A-Za-z0-9_.-]{0,63}(@[A-Za-z0-9][A-Za-z0-9.-]{0,127})?$`)

// Check validates a user name. Empty means the current user.
func Check(user string) error {
	if user != "" && !form.MatchString(user) {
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
//
// util-linux setpriv(1) only changes the IDs. busybox setpriv, recognizable as
// a link, cannot, but busybox su(1) is just as minimal.
func User(user string, missing, script sh.Script) sh.Script {
	if user == "" || Check(user) != nil {
		return sh.Subshell(script)
	}
	u := sh.Script(user)
	inner := "{ cd /\n" + script + "\nexit\n} </dev/null\n"
	return `(
h=~` + u + `
case $h in "~"*) ` + missing + `
exit ;; esac
export HOME="$h" USER=` + u + ` LOGNAME=` + u + `
as() { sh; }
if [ "$(id -un)" != ` + u + ` ]; then
	ids=$(id ` + u + `) && uid=${ids#uid=} gid=${ids#*gid=} setpriv=$(command -v setpriv) || setpriv=
	if [ -n "$setpriv" ] && [ ! -L "$setpriv" ]; then
		as() { setpriv --reuid="${uid%%[!0-9]*}" --regid="${gid%%[!0-9]*}" --init-groups sh; }
	else
		as() { su -s /bin/sh ` + u + ` -c 'exec sh'; }
	fi
fi
` + sh.Feed([]byte(inner), "as") + `
)`
}
