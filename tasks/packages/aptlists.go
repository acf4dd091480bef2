package packages

import (
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// repair finishes what an interrupted dpkg left, because apt-get refuses to do
// anything before that, and leaves pending triggers alone. If it cannot,
// apt-get says what is in the way.
const repair sh.Script = `states=$(dpkg-query -W -f '${db:Status-Status}\n') && journal=$(ls /var/lib/dpkg/updates) || exit
case $journal$states in
[0-9]*|*half-*|*unpacked*|*triggers-*)
	echo "dpkg was interrupted or left packages half done; running dpkg --configure -a" >&2
	env DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l dpkg --force-confdef --force-confold --configure -a >&2 ||
		echo "dpkg --configure -a failed; apt-get may still succeed" >&2
	;;
esac`

// oldLists returns the test whether apt's lists of packages are older than
// that, or than the sources. The time of the directory is when they were last
// fetched: apt-get itself leaves it alone if nothing was new.
func oldLists(age time.Duration) sh.Script {
	return `[ ! -d /var/lib/apt/lists ] ||
	[ -z "$(find /var/lib/apt/lists -maxdepth 0 -mmin -` + minutes(age) + `)" ] ||
	[ -n "$(find /etc/apt -newer /var/lib/apt/lists '(' -name '*.list' -o -name '*.sources' -o -name sources.list.d ')')" ]`
}

// fetch fetches the lists of packages. Their directory then has the time of it
// also if nothing was new. Before apt 2.1.16 there is no Error-Mode, and a source
// that cannot be reached is a warning.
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

// refreshApt fetches the lists of packages if they are old, or lack one of the
// packages or versions. If not all lists can be fetched, the old ones may do.
//
// apt-get would take what is not the name of a package for something else: a virtual
// package for one that provides it, a name with a dot for a pattern that other packages
// match, and a name that ends in "-" for the wish to remove a package.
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
