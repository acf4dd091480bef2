package packages

import (
	"errors"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unmanaged is the probe output on a host without a supported package manager.
const unmanaged = "none"

// errUnmanaged is final, because no other task installs a package manager.
var errUnmanaged = &tasks.FinalError{Err: errors.New("this task supports none of the package managers on this host; use command.Command instead")}

// owners lists the package managers in detection order.
var owners = []Manager{APT, APK, Pacman, Zypper, DNF}

// owner sets $manager to the host's package manager, or to "". A manager
// installed to bootstrap other systems may have a database too, so ID and
// ID_LIKE in os-release(5) take precedence.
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

// branch is the probe for one package manager.
type branch struct {
	manager Manager
	ask     sh.Script
}

// ask returns a probe that runs the branch for the host's package manager. It
// fails on an rpm host without dnf, which an earlier task can install.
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
