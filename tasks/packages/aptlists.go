package packages

import (
	"time"

	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// repair completes an interrupted dpkg run, because apt-get refuses to work
// until then and ignores pending triggers. If it fails, apt-get reports the
// cause.
const repair = `states=$(dpkg-query -W -f '${db:Status-Status}\n') && journal=$(ls /var/lib/dpkg/updates) || exit
case $journal$states in
[0-9]*|*half-*|*unpacked*|*triggers-*)
	echo "dpkg was interrupted or left packages half done; running dpkg --configure -a" >&2
	` + configurePending + ` ||
		echo "dpkg --configure -a failed; apt-get may still succeed" >&2
	;;
esac`

// configurePending configures all packages that are half done, and processes their triggers.
const configurePending sh.Script = `env DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l dpkg --force-confdef --force-confold --configure -a >&2`

// oldLists returns a test for package lists older than age or than the sources.
// The directory's mtime records the last fetch; apt-get does not update it if
// nothing changed.
func oldLists(age time.Duration) sh.Script {
	return `[ ! -d /var/lib/apt/lists ] ||
	[ -z "$(find /var/lib/apt/lists -maxdepth 0 -mmin -` + pkglists.Minutes(age) + `)" ] ||
	[ -n "$(find /etc/apt -newer /var/lib/apt/lists '(' -name '*.list' -o -name '*.sources' -o -name sources.list.d ')')" ]`
}

// tellAge prints "lists old" if they are, and then "lists exist" unless there are none to judge by.
func tellAge(age time.Duration) sh.Script {
	return `if ` + oldLists(age) + `; then
	echo 'lists old'
	for list in /var/lib/apt/lists/*_Packages*; do [ ! -e "$list" ] || { echo 'lists exist'; break; }; done
fi`
}

// fetch updates the package lists, and touches their directory even if nothing
// changed. apt before 2.1.16 has no Error-Mode, and only warns about
// unreachable sources.
var fetch = `	if { apt-get -q -o APT::Update::Error-Mode=any update 2>&1 || printf '\nfailed\n'; } | awk '
/^$/ { next }
$0 == "failed" { failed = 1; next }
/^Err:|^W: Failed to fetch/ { failed = 1 }
{ print; fflush() }
END { exit failed }' >&2; then
		touch /var/lib/apt/lists
	else
		` + unfetched("apt-get update") + `
	fi`

// refreshApt updates the package lists if they are stale or lack a package or
// version. If the update fails, the old lists may be enough.
//
// apt-get would reinterpret an unknown name: a virtual package as its provider,
// a name with a dot as a pattern, and a trailing "-" as a removal.
func refreshApt(specs []string, age time.Duration) sh.Script {
	offered := sh.Cmd("apt-cache", append([]string{"policy", "--"}, unversioned(specs)...)...) + ` | awk -v "native=$(dpkg --print-architecture)" '
function offer(version) {
	print name version
	if (name !~ /:/) print name ":" native version "\n" name ":all" version
}
/^[^ ]/ { name = substr($1, 1, length($1) - 1) }
/^  Candidate: [^(]/ { offer("") }
/^( \*\*\*|    ) [^ ]/ { sub(/^ \*\*\*/, ""); offer("=" $1) }'`
	return refreshed(specs, oldLists(age), fetch, offered, insteadApt)
}

// insteadApt finds what provides the package, or the pin that forbids it.
var insteadApt = `cache() { ` + sh.Cmd("apt-cache", readOnly...) + ` "$@"; }
provide=$(cache showpkg -- "$name" | awk '
/^Versions:/ { getline; if (NF) exit }
/^Reverse Provides:/ { provided = 1; next }
provided && !($1 in seen) { seen[$1]; printf " %s", $1 }')
if [ -n "$provide" ]; then
	echo "use a package that provides it:$provide"
elif [ -n "$(cache madison -- "$name")" ]; then
	for file in /etc/apt/preferences /etc/apt/preferences.d/*; do
		[ -f "$file" ] || continue
		policy=$(cache -o Dir::Etc::Preferences="$file" -o Dir::Etc::PreferencesParts=/dev/null policy -- "$name")
		case $policy in *'Candidate: (none)'*) echo "the pin in $file forbids it" ;; esac
	done
elif [ -z "$(apt-get indextargets)" ]; then
	echo "apt has no package sources"
fi`
