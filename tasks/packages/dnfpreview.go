package packages

import (
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// dnfTable converts dnf's transaction table to one "verb name version
// architecture" line per package. Rows with long names wrap. Replaced packages
// follow their replacement: in dnf 4 as "name.architecture version", except for
// upgrades, and in dnf 5 as regular rows, whose versions always have an epoch.
const dnfTable sh.Script = `awk 'function row() {
	if (split(line, f) > 2 && verb != "") {
		sub(/^0:/, "", f[3])
		print verb, f[1], f[3], f[2]
		package = f[1]
	}
	line = ""
}
/^[^ ]/ { row() }
/^Transaction Summary/ { verb = "" }
/^[^ ].*:$/ { verb = /^Installing/ ? "installs" : /^Upgrading/ ? "upgrades" : /^Downgrading/ ? "downgrades" : /^Removing/ ? "removes" : ""; next }
$1 == "replacing" {
	row()
	if ($3 ~ /^[0-9]/ && NF == 3) { sub(/[.][^.]*$/, "", $2); print "removes", $2, $3 }
	if (NF > 4 && $2 != package) { sub(/^0:/, "", $4); print "removes", $2, $4, $3 }
	next
}
/^ [^ ]/ { row() }
/^ / { line = line " " $0 }'`

// preview simulates the removal and the installation.
func (d dnf) preview(s Set, c changes) sh.Script {
	var show []sh.Script
	announce := func(arguments, instead sh.Script) {
		show = append(show, c.sideEffects(pkglists.AskDNF("--assumeno "+arguments), `sed -n 's/^Error: //p'`, dnfTable, instead))
	}
	if len(s.DNF.Repositories) > 0 && len(c.missing) > 0 {
		show = append(show, s.DNF.previewEnable(c.missing))
	}
	if len(c.remove) > 0 {
		announce(d.removal(c), "")
	}
	if len(c.install)+len(c.upgrade) > 0 {
		announce(d.installation(s, c), d.instead())
	}
	return sh.Lines(show...)
}

// instead looks up what provides the package, or else what obsoletes it. dnf
// installs the replacement even if the package itself is available.
func (d dnf) instead() sh.Script {
	return `others() {
	` + pkglists.AskDNF(`-q repoquery --qf '%{name}\n' "--what$1" "$name"`) + ` | sed '/^lists old$/d' | sort -u | xargs
}
provide=$(others provides)
case " $provide " in
*" $name "*|'  ')
	replace=$(others obsoletes)
	[ -z "$replace" ] || echo "use its replacement: $replace"
	[ -n "$(` + pkglists.Enabled(pkglists.DNFRepositories) + `)" ] || echo "dnf has no enabled repository" ;;
*) echo "use a package that provides it: $provide" ;;
esac`
}
