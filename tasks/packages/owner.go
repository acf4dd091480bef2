package packages

import (
	"errors"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unmanaged is what probes print on a host that has none of the package managers that
// they can ask.
const unmanaged = "none"

// errUnmanaged is what Plan then returns: no other task brings a package manager.
var errUnmanaged = &tasks.FinalError{Err: errors.New("this task supports none of the package managers on this host; use command.Command instead")}

// owners are the package managers that a host is asked for, in this order.
var owners = []Manager{APT, APK, Pacman, Zypper, DNF}

// owner sets $manager to the one that the host's packages are of, or to nothing. One
// that is there as a tool, to make a root of another system, may have a database, too:
// so the system decides if it is known, by ID and ID_LIKE of os-release(5).
func owner() sh.Script {
	script := sh.Script("found=\n")
	for _, m := range owners {
		script += "if " + managers[m].present() + `; then found="$found ` + sh.Script(m) + `"; fi` + "\n"
	}
	return script + `own= manager=
if [ -r /etc/os-release ]; then
	while IFS='=' read -r key value; do
		case $key in ID|ID_LIKE) ;; *) continue ;; esac
		value=${value#[\"\']}
		for id in ${value%[\"\']}; do
			[ -n "$own" ] || case $id in
			debian|ubuntu) own=apt ;;
			alpine) own=apk ;;
			arch) own=pacman ;;
			suse|opensuse*|sles) own='zypper dnf' ;;
			fedora|rhel|centos) own=dnf ;;
			esac
		done
	done </etc/os-release
fi
for name in ${own:-$found}; do
	case "$found " in *" $name "*) manager=$name; break ;; esac
done`
}

// Owner returns a script that prints the package manager that a [Set] finds on a host,
// or "none".
func Owner() sh.Script { return owner() + "\necho \"${manager:-" + unmanaged + "}\"" }

// branch is what is asked if the host's packages are the manager's.
type branch struct {
	manager Manager
	ask     sh.Script
}

// ask returns the probe that has the host's package manager asked. A host with rpm's
// packages may only lack dnf, which an earlier task can install: that is an error of the
// probe.
func ask(branches ...branch) sh.Script {
	script := owner() + "\ncase $manager in\n"
	for _, b := range branches {
		script += sh.Script(b.manager) + ")\n" + b.ask + "\n;;\n"
	}
	return script + `*)
	if [ -z "$manager" ] && ` + rpmDatabase + `; then echo 'this host uses rpm packages: install dnf first' >&2; exit 1; fi
	echo ` + unmanaged + ` ;;
esac`
}
