package facts

import "github.com/hrun-dev/hrun/tasks/sh"

// listInitScripts prints what "service --status-all" does.
//
// Under Debian's systemd, nearly every script hands the question to systemctl, in four slow calls. So one
// call asks about all units, and the scripts get its answers. They still run, since one may decide by itself.
const listInitScripts sh.Script = `(
if [ ! -d /run/systemd/system ] || [ ! -f /lib/lsb/init-functions.d/40-systemd ] || ! cd /etc/init.d; then exec service --status-all; fi
names= units=
for name in *; do
	case $name in
	functions | halt | killall | single | linuxconf | kudzu | skeleton | README | *.dpkg-dist | *.dpkg-old | rc | rcS | reboot | bootclean.sh) ;;
	*[!A-Za-z0-9_.+-]*) [ ! -x "$name" ] || exec service --status-all ;;
	*) [ ! -x "$name" ] || names="$names $name" units="$units ${name%.sh}.service" ;;
	esac
done
[ -n "$names" ] || exit 0
set -- $units
count=$#
set -- $(systemctl show -p LoadState,ActiveState -- $units)
[ $# = $((2 * count)) ] || exec service --status-all
for name in $names; do
	first=
	read -r first <"$name"
	case $first in '#!/bin/sh' | '#! /bin/sh') shell=/bin/sh ;; '#!/bin/bash' | '#! /bin/bash') shell=/bin/bash ;; *) shell= ;; esac
	case $1,$2 in LoadState=loaded,ActiveState=* | LoadState=masked,ActiveState=*) ;; *) shell= ;; esac
	program="hrun_unit=${name%.sh}.service hrun_load=${1#*=} hrun_active=${2#*=}
"'` + knownUnit + `'
	shift 2
	if said=$(exec env -i LANG="${LANG-}" LC_ALL="${LC_ALL-}" PATH="$PATH" TERM="${TERM-}" ${shell:+"$shell" -c "$program"} "/etc/init.d/$name" status 2>&1) &&
		[ -n "$said" ]; then sign=+; else sign=-; fi
	case $said in *[Uu][Ss][Aa][Gg][Ee]:*) ;; *) echo " [ $sign ]  $name" ;; esac
done
) 2>/dev/null`

// knownUnit runs the init script $0, and answers the calls that Debian's library makes about its unit.
// The answers to the second and third only matter for a reload. It must not contain single quotes.
const knownUnit = `systemctl() {
	case $hrun_active:$* in
	*":-p LoadState --value show $hrun_unit") echo $hrun_load ;;
	*":-p CanReload --value show $hrun_unit" | *":--quiet is-system-running") ;;
	"active:--no-pager status $hrun_unit") echo active ;;
	"inactive:--no-pager status $hrun_unit" | "failed:--no-pager status $hrun_unit") return 3 ;;
	*) command systemctl "$@" ;;
	esac
}
. "$0"`
