package systemd

import (
	"path"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/unitfiles"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Probe queries systemd, which resolves aliases and succeeds even for unknown
// units. For a unit that should run, it also prints related pacemaker resources
// and, if the unit is missing, the other units. For one that should be stopped,
// it prints the active triggers, and for one that should be started, the failed
// parts that it wants.
func (u Unit) Probe() sh.Script {
	return "s=$(" + show(u.stays()) + sh.Word(u.Name) + `) && [ -n "$s" ] ` + orElsewhere + "\n" + u.describe("on_disk=")
}

// show returns the start of the command that prints the properties of units.
func show(triggeredBy bool) sh.Script {
	list := sh.Script(strings.Join(properties, ",")) + ",FragmentPath,DropInPaths,ConsistsOf,Wants,Requires"
	if triggeredBy {
		list += ",TriggeredBy"
	}
	return "systemctl show -p " + list + " "
}

// describe returns the rest of the probe, which finds the unit's properties in $s. Known
// sets $on_disk for [unitfiles.Correct].
func (u Unit) describe(known sh.Script) sh.Script {
	missing := u.owner(show(u.stays()))
	if u.runs() {
		// ls is faster than systemctl list-unit-files, which also checks which
		// units are enabled.
		missing += `
	case $s in *LoadState=not-found*) ls $dirs 2>/dev/null | grep '` + sh.Script(`\`+path.Ext(full(u.Name))) + `$' ;; esac`
	}
	s := `case $s in *LoadState=not-found*)
	` + missing + ` ;;
esac
` + cutWantedParts() + "\n"
	if u.Boot != "" || u.Mask != "" {
		s += known + "\n" + unitfiles.Correct("systemctl") + "\n"
	}
	s += `printf '%s\n' "$s"`
	if u.Boot != "" {
		s += "\n" + u.install()
	}
	if u.Boot == Enabled {
		s += "\n" + probeLinks
	}
	if u.State == Started {
		s += "\n" + failedParts()
	}
	if u.State == Started && !u.Stable {
		s += "\n" + u.probeNote()
	}
	if u.runs() {
		s += "\n" + u.managers()
	}
	if u.stays() {
		s += "\n" + triggers
	}
	return s
}

// stays reports whether the unit should be stopped but not masked.
func (u Unit) stays() bool { return u.State == Stopped && u.Mask != Masked }

// triggers prints the sockets, timers and paths that run and may start the unit.
const triggers = `case $s in *TriggeredBy=[![:space:]]*)
	for unit in $(printf '%s\n' "$s" | sed -n 's/^TriggeredBy=//p'); do
		if systemctl -q is-active "$unit"; then echo "Trigger=$unit"; fi
	done ;;
esac`

// owner returns the script that looks for the unit that has the name as an
// Alias=, and shows that: a unit that is disabled is not known by its aliases.
func (u Unit) owner(show sh.Script) sh.Script {
	alias := `^Alias=(.*[[:space:]])?` + regexp.QuoteMeta(full(u.Name)) + `([[:space:]]|$)`
	return `dirs=$(systemctl show --value -p UnitPath)
	set --
	for dir in $dirs; do set -- "$@" "$dir"/*` + sh.Script(path.Ext(full(u.Name))) + `; done
	owner=$(grep -slE ` + sh.Word(alias) + ` "$@")
	[ -z "$owner" ] || owner=$(printf '%s\n' "$owner" | grep -v '@\.' | head -n 1)
	[ -z "$owner" ] || s=$(` + show + `"${owner##*/}") || exit`
}

// install returns a script that overrides UnitFileState if enablement depends
// on something else: an init script's links, or the units in Also=. Any such
// unit in the wrong state decides the result. An indirect unit without Also= is
// disabled, and merely has an alias link that [Install] does not list.
func (u Unit) install() sh.Script {
	other := Enabled
	if u.Boot == Enabled {
		other = Disabled
	}
	return `case $s in *UnitFileState=generated*|*UnitFileState=indirect*) id=$(printf '%s\n' "$s" | sed -n 's/^Id=//p') ;; esac
case $s in
*UnitFileState=generated*)
	state=$(systemctl is-enabled "$id" 2>/dev/null)
	case $state in enabled|disabled) echo "UnitFileState=$state" ;; esac ;;
*UnitFileState=indirect*)
	also=$(systemctl cat "$id" | sed -n '/%/d; s/^Also=//p')
	state=` + sh.Script(u.Boot) + `
	for unit in $also; do
		case $(systemctl is-enabled "$unit" 2>/dev/null) in ` + sh.Script(other) + `) state=` + sh.Script(other) + ` ;; esac
	done
	[ -n "$also" ] || state=disabled
	echo "UnitFileState=$state" ;;
esac`
}
