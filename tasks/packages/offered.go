package packages

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// refreshed returns a script that updates the package lists if they are stale
// or lack a package or version. If one is still missing, it fails before
// anything is installed, because the package manager would treat the name as a
// group or virtual package.
//
// old tests for stale lists. fetch must continue on failure, using [unfetched].
// offered prints "name" for each available package and "name=version" for each
// version. instead prints alternatives to $name, or nothing if that package
// exists.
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

// unfetched reports a failed list update, and records it as a possible cause
// for later missing-package errors.
func unfetched(what string) sh.Script {
	return `unfetched="` + sh.Script(what) + ` failed"
		echo "$unfetched; continuing with the existing package lists" >&2`
}

// sideEffects returns a script that shows which other packages would be installed
// or removed, based on the host's current lists.
//
// simulate prints the transaction, and table converts it to "verb name version
// [architecture]" lines, such as "installs aa 1.0 amd64". If simulate fails,
// reason extracts the cause. instead, as in [refreshed], runs for requested
// packages that would not be installed.
func (c changes) sideEffects(simulate, reason, table, instead sh.Script) sh.Script {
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
	echo "cannot preview this with the current package lists, which apply refreshes if needed:"
	printf '%s\n' "$said" | ` + reason + `
fi`)
}

// others returns a filter that keeps the lines of [changes.sideEffects] about
// packages that were not requested.
func (c changes) others() sh.Script {
	names := strings.Join(unversioned(slices.Concat(c.install, c.upgrade, c.remove)), " ")
	return sh.Cmd("awk", "-v", "names="+names, `BEGIN { count = split(names, list, " "); for (i = 1; i <= count; i++) asked[list[i]] = 1 }
$1 ~ /^[a-z]+s$/ && !($2 in asked || ($2 "." $4) in asked || ($2 ":" $4) in asked) { print $1, $2, $3 }`)
}

// rpmArchitecture matches rpm's architecture suffix.
var rpmArchitecture = lazyregexp.New(`\.(noarch|x86_64|i[3-6]86|aarch64|armv7hl|ppc64le|s390x|riscv64)$`)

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
		names[i] = rpmArchitecture().ReplaceAllString(name, "")
	}
	return names
}
