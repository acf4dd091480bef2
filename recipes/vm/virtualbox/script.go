package virtualbox

import "github.com/hrun-dev/hrun/tasks/sh"

// again defines a function that runs VBoxManage and stores the output in $said. It
// retries for ten seconds while the session of a machine closes: VirtualBox then
// refuses changes because the machine is still locked, and even queries because
// "the object is not ready". The latter shares its code with a machine whose files
// are unreadable. Result codes, unlike messages, are not localized.
const again sh.Script = `patiently() {
	refusals=0
	until said=$(VBoxManage "$@" 2>&1); do
		case $said in
		*'functionality is limited'*) return 1 ;;
		*VBOX_E_INVALID_OBJECT_STATE* | *E_ACCESSDENIED*) [ "$refusals" -lt 50 ] || return 1 ;;
		*) return 1 ;;
		esac
		refusals=$((refusals + 1))
		sleep 0.2
	done
}
again() { patiently "$@" || { printf '%s\n' "$said" >&2; return 1; }; }
`

// look defines a function like again, for queries. It returns 1 if the UUID is
// unknown. Any other failure ends the script.
const look sh.Script = again + `look() {
	patiently "$@" && return
	case $said in *VBOX_E_OBJECT_NOT_FOUND*) return 1 ;; esac
	printf '%s\n' "$said" >&2
	exit 1
}
`

// state defines a function that prints the state of a machine, "absent", or
// "inaccessible" if its files cannot be read.
const state sh.Script = look + `state() {
	if patiently showvminfo "$1" --machinereadable; then
		printf '%s\n' "$said" | sed -n 's/^VMState="\(.*\)"$/\1/p; s/^name="<inaccessible>"$/inaccessible/p'
		return
	fi
	case $said in
	*VBOX_E_OBJECT_NOT_FOUND*) echo absent ;;
	*'functionality is limited'*) echo inaccessible ;;
	*) printf '%s\n' "$said" >&2; exit 1 ;;
	esac
}
`

// retried calls VBoxManage as again does.
func retried(args ...string) sh.Script { return sh.Subshell(again + sh.Cmd("again", args...)) }

// discard defines a function that removes a machine and then the contents of its
// directory. Media go first, because VirtualBox may have registered them, and does not
// release them while another machine uses them.
//
// It avoids --delete, which would also delete disks that a user attached, and cannot
// unregister a machine whose files are unreadable.
const discard sh.Script = state + `discard() {
	now=$(state "$1") || return
	case $now in
	absent | inaccessible | poweroff | aborted | saved | aborted-saved) ;;
	*) again controlvm "$1" poweroff || return ;;
	esac
	[ "$now" = absent ] || again unregistervm "$1" || return
	for medium in "$2"/*.iso; do
		[ ! -e "$medium" ] || again closemedium dvd "$medium" || return
	done
	for medium in "$2"/*.vdi; do
		[ ! -e "$medium" ] || [ -e "$2/making" ] || again closemedium disk "$medium" --delete || return
	done
	rm -rf "$2"
}
`
