package verify

import "github.com/hrun-dev/hrun/tasks/sh"

// Dnsmasq verifies a dnsmasq(8) configuration that will be installed at path.
// Like Debian's unit, it also reads /etc/dnsmasq.conf and the other files in
// the directory, so it catches repeated options that would stop dnsmasq from
// starting.
//
// It also refuses what passes dnsmasq --test but fails at startup, and names the
// file: options that conflict, such as bind-interfaces and bind-dynamic, options
// that need another, and features that this dnsmasq was built without. Users,
// groups and directories must exist if another file names them; those of the new
// file may come from later tasks.
//
// It cannot detect a port that is in use, or errors that dnsmasq never reports: a
// reversed address range, two leases for one MAC address, or a record with an
// invalid address.
func Dnsmasq(path string) sh.Script {
	return with("dnsmasq", "own="+sh.Word(path)+` new=$1 main=/etc/dnsmasq.conf
directory=${own%/*}
[ "$own" != $main ] || directory=/etc/dnsmasq.d
`+dnsmasqIncludes+`
all=$(
	if [ "$own" != $main ] && [ -f $main ]; then
		awk -v own="$directory" '{ line = $0; gsub(/[ \t"]/, "", line); sub(/\/*([,#].*)?$/, "", line); print line == "conf-dir=" own ? "" : $0 }' $main || exit
	fi
	includes "$directory,.dpkg-dist,.dpkg-old,.dpkg-new,.rpmnew,.rpmsave,.rpmorig" | sed 's/^/conf-file=/'
	printf 'conf-file=%s\n' "$new"
) || exit
said=$(printf '%s\n' "$all" | dnsmasq --test -C - 2>&1) || { rc=$?; printf '%s\n' "$said" | sed '/^$/d' >&2; exit $rc; }
`+dnsmasqOptions+`
printf '%s\n' "$all" | options $main | (
`+dnsmasqStarts+`
)`)
}

// dnsmasqIncludes defines a function that prints the files of a conf-dir value,
// except $own. The suffixes after the directory are left out or, with a star, required.
const dnsmasqIncludes sh.Script = `includes() (
	for file in "${1%%,*}"/*; do
		case ${file##*/} in *~|'#'*'#') continue ;; esac
		[ -f "$file" ] && [ "$file" != "$own" ] || continue
		rest=${1#"${1%%,*}"} wanted=yes
		case $rest in *',*'*) wanted= ;; esac
		while [ -n "$rest" ]; do
			rest=${rest#,} suffix=${rest%%,*} rest=${rest#"$suffix"}
			case $suffix:$file in
			:*) ;;
			\**:*"${suffix#?}") wanted=yes ;;
			*"$suffix") wanted=; break ;;
			esac
		done
		[ -z "$wanted" ] || printf '%s\n' "$file"
	done
)`

// dnsmasqOptions defines a function that reads the configuration file named $1 from
// its input, follows its includes, and prints the lines "KEY|FILE|VALUE". It skips
// the options of which a blocklist has thousands.
const dnsmasqOptions sh.Script = `options() (
	case $read in *"|$1|"*) exit 0 ;; esac
	read="$read|$1|" name=$1
	[ "$name" != "$new" ] || name=$own
	sed -E '/^(address|local|server)=/d; s/(^|[[:space:]])#.*//; s/"//g; s/^[[:space:]]+//; s/[[:space:]]+$//; s/[[:space:]]*=[[:space:]]*/=/; /^$/d' |
	while IFS='=' read -r key value || [ -n "$key" ]; do
		case $key in
		conf-file) [ ! -f "$value" ] || options "$value" <"$value" ;;
		conf-dir) includes "$value" | while IFS= read -r file; do options "$file" <"$file"; done ;;
		*) printf '%s|%s|%s\n' "$key" "$name" "$value" ;;
		esac
	done
)`

// dnsmasqStarts makes the checks of dnsmasq's startup on the output of options. A
// trial start would take the running server's ports and leases. Debian's unit adds
// the root trust anchors itself.
const dnsmasqStarts sh.Script = `options=$(cat) rc=0
built=$(LC_ALL=C dnsmasq --version) || exit
newline='
'
has() {
	case $newline$options in *"$newline$1|"*) ;; *) return 1 ;; esac
	value=$(printf '%s\n' "$options" | grep "^$1|" | tail -n 1)
	value=${value#*|} file=${value%%|*} value=${value#*|} this="$1${value:+=$value} in $file"
}
foreign() { has "$1" && [ "$file" != "$own" ] && [ -n "$value" ]; }
refuse() { printf 'dnsmasq would not start: %s\n' "$1" >&2; rc=1; }
exclusive() { ! { has "$1" && first=$this && has "$2"; } || refuse "$first conflicts with $this"; }
present() { [ -d "${1:-/}" ] || refuse "$this needs the directory $1"; }

exclusive bind-interfaces bind-dynamic
exclusive conntrack query-port
! has auth-zone || has auth-server || refuse "$this needs auth-server"
if has dnssec; then
	[ -f /usr/share/dns/root.ds ] || printf '%s\n' "$options" | grep -q '^trust-anchor|[^|]*|\.\{0,1\},' || refuse "$this needs a trust-anchor for the root"
	! has cache-size || [ "$value" -ge 150 ] || refuse "$this is too small for dnssec, which needs 150"
fi
low=1024 high=65535 limit=1 ports=
if has min-port && [ "$value" != 0 ]; then low=$value ports=$this; fi
if has max-port && [ "$value" != 0 ]; then high=$value ports="${ports:+$ports and }$this"; fi
if [ -n "$ports" ] && has port-limit; then limit=$value ports="$ports and $this"; fi
[ $((high - low + 1)) -ge "$limit" ] || refuse "too few ports are left by $ports"
for feature in enable-ubus:UBus enable-dbus:DBus enable-tftp:TFTP dnssec:DNSSEC conntrack:conntrack auth-zone:auth dns-loop-detect:loop-detect dumpfile:dumpfile; do
	case $built in *" no-${feature#*:}"*) ! has "${feature%:*}" || refuse "$this is not supported by this build" ;; esac
done

! foreign user || getent passwd "$value" >/dev/null || refuse "$this names an unknown user"
! foreign group || getent group "$value" >/dev/null || refuse "$this names an unknown group"
if has dhcp-range && has dhcp-script && foreign dhcp-scriptuser; then getent passwd "$value" >/dev/null || refuse "$this names an unknown user"; fi
if has enable-tftp && ! has tftp-no-fail && foreign tftp-root; then present "${value%%,*}"; fi
files='log-facility pid-file dumpfile'
! has dhcp-range || has leasefile-ro || files="$files dhcp-leasefile"
has no-resolv || files="$files resolv-file"
for key in $files; do
	! foreign $key || case $value in /*) present "${value%/*}" ;; esac
done
exit $rc`
