package virtualbox

import "github.com/hrun-dev/hrun/tasks/sh"

// The guest additions report each address as a guest property, and then their
// count. VirtualBox saves both with the machine, and copies them to a clone. The
// additions remove the count when they stop, but not the addresses; after a crash
// both remain.

// properties defines a function that stores the lines "NAME VALUE" of these
// properties in $found, from the output of 6.1 or of 7. It needs [look].
const properties sh.Script = `properties() {
	look guestproperty enumerate "$uuid" --patterns '/VirtualBox/GuestInfo/Net/*' || return
	found=$(printf '%s\n' "$said" | sed -nE -e 's#^Name: (/VirtualBox/GuestInfo/Net/(Count|[0-9]+/V4/IP)), value: ([0-9.]+),.*#\1 \3#p' \
		-e "s#^(/VirtualBox/GuestInfo/Net/(Count|[0-9]+/V4/IP)) += '([0-9.]+)'.*#\1 \3#p")
}
`

// forget defines a function that deletes what an earlier boot has reported. It needs
// [look].
const forget sh.Script = properties + `forget() {
	properties || return
	for property in $found; do
		case $property in /*) again guestproperty delete "$uuid" "$property" || return ;; esac
	done
}
`

// told defines a function that prints the addresses of a running machine, sorted,
// one per line. If there are none, it prints "ssh" if an SSH server answers. A
// connection is not enough, because VirtualBox accepts it even if the guest is not
// listening.
const told sh.Script = state + properties + `told() {
	now=$(state "$uuid") || exit
	case $now in running) ;; absent) echo absent; return ;; *) return 0 ;; esac
	properties || { echo absent; return; }
	addresses=
	case $found in */Count\ *) addresses=$(printf '%s\n' "$found" | sed -n 's|.*/IP ||p' | sort -u) ;; esac
	if [ -n "$addresses" ]; then
		printf '%s\n' "$addresses"
	elif [ "$port" != 0 ] && command -v ssh-keyscan >/dev/null; then
		case $(ssh-keyscan -T 2 -t ed25519 -p "$port" 127.0.0.1 2>&1) in *SSH-2.0-*) echo ssh ;; esac
	fi
}
`
