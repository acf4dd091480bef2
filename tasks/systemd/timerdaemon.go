package systemd

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// lookForDaemon returns a script that sets $finding if the timer's service would
// replace or hide a daemon. It reads the files, since systemd knows nothing of a
// hidden one: first that at the service's own path, then the next in the search
// path.
//
// A service is a daemon if it stays active. Many jobs leave Type at its default, so
// that only counts for one that is started at boot, and comes without a timer. A timer
// in /etc may be this task's own, so it does not count for a file from elsewhere.
func (f UnitFile) lookForDaemon() sh.Script {
	names := sh.Word(f.Name)
	template, _, isInstance := strings.Cut(f.Name, "@")
	if isInstance {
		names += " " + sh.Word(template+"@.service")
	}
	return `daemon() {
	[ -f "$1" ] && [ -r "$1" ] || return
	type= remains= restart= boots=
	while IFS=' 	=' read -r key value || [ -n "$key" ]; do
		value=${value%%[[:space:]]*}
		case $key in Type) type=$value ;; RemainAfterExit) remains=$value ;; Restart) restart=$value ;; WantedBy|RequiredBy) boots=yes ;; esac
	done <"$1"
	case $remains in 1|[YyTt]*|[Oo][Nn]) return 0 ;; esac
	case $type in oneshot) return 1 ;; forking|notify*|dbus) boots=yes ;; esac
	[ "$restart" = always ] || { [ -n "$boots" ] && [ ! -f "${1%.service}.timer" ]; }
}
own=` + sh.Word(f.path()) + `
if [ -z "$finding" ] && [ -s "$own" ] && daemon "$own"; then finding="` + replaces + `$own "; fi
[ -n "$finding" ] || for name in ` + names + `; do
	for dir in $(systemctl show --value -p UnitPath 2>/dev/null); do
		[ "$dir/$name" != "$own" ] && [ -s "$dir/$name" ] || continue
		if daemon "$dir/$name"; then
			if [ -f "$own" ]; then finding="` + hides + `$dir/$name "; else finding="` + wouldHide + `$dir/$name "; fi
		fi
		break 2
	done
done
`
}

// refuseDaemon returns an error for a finding of [UnitFile.lookForDaemon], whose file is at a path.
// It is not final, since an earlier task may remove the daemon.
func (f UnitFile) refuseDaemon(finding, path string) error {
	switch finding {
	case replaces, wouldHide:
		return fmt.Errorf("%s is a daemon (%s), which the timer's service would replace; give the timer another Name", f.Name, path)
	case hides:
		return fmt.Errorf("%s hides the daemon in %s; apply this timer once with Absent, restart %s, and give the timer another Name", f.path(), path, f.Name)
	}
	return nil
}
