package verify

import "github.com/hrun-dev/hrun/tasks/sh"

// Dnsmasq verifies a dnsmasq(8) configuration that will be installed at path.
// Like Debian's unit, it also reads /etc/dnsmasq.conf and the other files in
// the directory, so it catches repeated options that would stop dnsmasq from
// starting.
//
// It cannot detect errors that dnsmasq only finds at startup, such as a missing
// user, or never reports: a reversed address range, two leases for one MAC
// address, or a record with an invalid address.
func Dnsmasq(path string) sh.Script {
	return with("dnsmasq", "own="+sh.Word(path)+`
all=$(
	[ ! -f /etc/dnsmasq.conf ] || sed 's/^[[:space:]]*conf-dir=.*//' /etc/dnsmasq.conf || exit
	for f in "${own%/*}"/*; do
		case ${f##*/} in
		*.dpkg-dist|*.dpkg-old|*.dpkg-new|*~|'#'*'#') ;;
		*) [ "$f" = "$own" ] || [ ! -f "$f" ] || printf 'conf-file=%s\n' "$f" ;;
		esac
	done
	printf 'conf-file=%s\n' "$1"
) || exit
said=$(printf '%s\n' "$all" | dnsmasq --test -C - 2>&1) || { rc=$?; printf '%s\n' "$said" | sed '/^$/d' >&2; exit $rc; }`)
}
