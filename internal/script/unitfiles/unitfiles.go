// Package unitfiles has the scripts with which probes learn whether a unit is enabled or masked.
// systemd caches UnitFileState until its next reload, so "systemctl show" misses links that were
// added or removed by other means. "systemctl is-enabled" looks at the links.
package unitfiles

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// ShippedHeader is the line that tells the unit of a shipped release from any other, so it must never change.
const ShippedHeader = "# The unit of a release. Written by hrun; changes are lost."

// Correct returns a script that replaces UnitFileState among the properties in $s with the state on disk.
// It asks systemctl unless $on_disk has that. A unit whose file or mask is gone counts as disabled.
// It resets IFS and the option -f.
func Correct(systemctl sh.Script) sh.Script {
	return `case $s in *UnitFileState=generated*|*UnitFileState=transient*) ;; *UnitFileState=[a-z]*)
	set -f; IFS='
'
	id= cached=
	for property in $s; do case $property in Id=*) id=${property#Id=} ;; UnitFileState=*) cached=${property#*=} ;; esac; done
	case $on_disk in ''|alias) on_disk=$(` + systemctl + ` is-enabled -- "$id" 2>&1) ;; esac
	case $on_disk in
	enabled|enabled-runtime|disabled|masked|masked-runtime|static|indirect|linked|linked-runtime) ;;
	not-found|*'No such file'*) case $cached in enabled*|masked*) on_disk=disabled ;; *) on_disk=$cached ;; esac ;;
	*) on_disk=$cached ;;
	esac
	rest=$s s=
	for property in $rest; do
		case $property in UnitFileState=*) property=UnitFileState=$on_disk ;; esac
		s=${s:+$s$IFS}$property
	done
	set +f; unset IFS ;;
esac`
}

// Query sets on_diskN to the state of unit N in "$@", or to nothing. The properties of all units are in
// $shown. It leaves out missing units and init scripts, after which the answers would not be in order.
const Query sh.Script = `n=1 asked= words= ask=yes states=
while IFS= read -r line; do
	case $line in
	UnitFileState=generated | LoadState=not-found) ask= ;;
	'')
		[ -z "$ask" ] || asked="$asked $n" words="$words \"\${$n}\""
		eval "on_disk$n="
		n=$((n + 1)) ask=yes
	esac
done <<UNITS
$shown

UNITS
[ -z "$asked" ] || states=$(eval "exec systemctl is-enabled -- $words" 2>/dev/null)
for n in $asked; do
	on_disk=${states%%[[:cntrl:]]*}
	states=${states#"$on_disk"}
	states=${states#?}
	eval "on_disk$n=\$on_disk"
done`

// Answer sets $on_disk to what [Query] has found for unit $1.
const Answer sh.Script = `eval "on_disk=\$on_disk$1"`

// Unmasked reports whether systemd still takes a unit for masked although its mask is gone. File is
// the corrected UnitFileState.
func Unmasked(load, file string) bool {
	return load == "masked" && file != "" && file != "bad" && !strings.HasPrefix(file, "masked")
}
