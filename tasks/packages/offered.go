package packages

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// refreshed returns the script that fetches the lists of packages if they are
// old, or lack one of the packages or versions. It fails for what they still
// lack, before anything is installed: a package manager would take it for a
// group, or for what another package provides.
//
// Old is a test. Fetch goes on if it cannot fetch, with [unfetched]. Offered prints a
// line "name" for each package that can be installed, and a line "name=version" for
// each of its versions. Instead prints what there is instead of a package, whose name
// it finds in $name; it prints nothing if there is a package of that name.
func refreshed(specs []string, old, fetch, offered, instead sh.Script) sh.Script {
	if len(specs) == 0 {
		return "if " + old + "; then\n" + fetch + "\nfi"
	}
	return `newline='
'
offered() {
	` + offered + `
}
lacking() {
	there=$newline$(offered)$newline || exit
	for spec in ` + words(specs) + `; do
		case $there in *"$newline$spec$newline"*) ;; *) echo "$spec" ;; esac
	done
}
if { ` + old + `; } ||
	! lacks=$(lacking) || [ -n "$lacks" ]
then
` + fetch + `
	lacks=$(lacking) || exit
fi
[ -z "$lacks" ] || {
	for spec in $lacks; do
		name=${spec%%=*} others=
		[ "$spec" = "$name" ] || others=$(offered | awk -v "name=$name=" 'index($0, name) == 1' | sort -u | xargs)
		if [ -n "$others" ]; then others="there is $others"; else others=$(` + instead + `); fi
		echo "there is no package $spec${others:+: $others}${unfetched:+ ($unfetched)}"
	done >&2
	exit 1
}`
}

// unfetched is said of lists of packages that cannot be fetched, and again, with the
// variable, of what they lack: that may be why.
func unfetched(what string) sh.Script {
	return `unfetched="` + sh.Script(what) + ` failed"
		echo "$unfetched; continuing with the existing package lists" >&2`
}

// foresee returns the script that shows what else comes and goes, by the lists of
// packages that the host has.
//
// Simulate is a command that prints what would be done, and of that table makes lines
// "verb name version architecture", such as "installs aa 1.0 amd64"; the architecture can
// be missing. If the command fails, reason picks from its output why. Instead is as in
// [refreshed], and asked about what would not be installed though it is wanted.
func (c changes) foresee(simulate, reason, table, instead sh.Script) sh.Script {
	var tell sh.Script
	if len(c.missing) > 0 && instead != "" {
		tell = `	for name in ` + words(bare(c.missing)) + `; do
		case $newline$said in *"$newline""installs $name"[\ :]*) continue ;; esac
		others=$(` + instead + `)
		[ -z "$others" ] || echo "$name will not be installed: $others"
	done
`
	}
	return sh.Group(`newline='
'
if said=$(` + simulate + ` 2>&1); then
	said=$(printf '%s\n' "$said" | ` + table + `)
` + tell + `	printf '%s\n' "$said" | ` + c.others() + `
else
	echo "cannot preview the transaction with the current package lists:"
	printf '%s\n' "$said" | ` + reason + `
fi`)
}

// others returns the command that prints, of the lines of [changes.foresee], those whose
// packages the changes do not name.
func (c changes) others() sh.Script {
	names := strings.Join(unversioned(slices.Concat(c.install, c.upgrade, c.remove)), " ")
	return sh.Cmd("awk", "-v", "names="+names, `BEGIN { count = split(names, list, " "); for (i = 1; i <= count; i++) asked[list[i]] = 1 }
$1 ~ /^[a-z]+s$/ && !($2 in asked || ($2 "." $4) in asked || ($2 ":" $4) in asked) { print $1, $2, $3 }`)
}

// rpmArchitecture ends a name the way rpm writes it.
var rpmArchitecture = regexp.MustCompile(`\.(noarch|x86_64|i[3-6]86|aarch64|armv7hl|ppc64le|s390x|riscv64)$`)

// unversioned returns the names in specs, with their architectures.
func unversioned(specs []string) []string {
	names := make([]string, len(specs))
	for i, spec := range specs {
		names[i], _, _ = strings.Cut(spec, "=")
	}
	return names
}

// bare returns the names in specs, without versions and architectures.
func bare(specs []string) []string {
	names := unversioned(specs)
	for i, name := range names {
		name, _, _ = strings.Cut(name, ":")
		names[i] = rpmArchitecture.ReplaceAllString(name, "")
	}
	return names
}
