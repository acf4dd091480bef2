package packages

import (
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// apk is the package manager of Alpine.
type apk struct{}

// apkLocks are what apk locks.
var apkLocks = []string{"/lib/apk/db/lock"}

func (apk) present() sh.Script { return "[ -s /lib/apk/db/installed ]" }

// list reads the database directly, because apk uses the same exit status for a
// missing package and a failure. Records consist of letter:value lines and end
// with an empty line. Packages not in the world file are removed with their
// last dependent.
func (apk) list() sh.Script {
	return `awk 'BEGIN { for (i = 3; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
FILENAME == "/etc/apk/world" { for (i = 1; i <= NF; i++) { sub(/[=<>~@].*/, "", $i); world[$i] = 1 }; next }
function show() {
	if (name in asked) print name "|" arch "|installed|" version "|"
	if (name in asked && !(name in world)) print "automatic|" name "|" arch
	name = ""
}
/^P:/ { name = substr($0, 3) }
/^V:/ { version = substr($0, 3) }
/^A:/ { arch = substr($0, 3) }
/^$/ { show() }
END { show() }' /etc/apk/world /lib/apk/db/installed "$@"`
}

// manual adds installed packages to the world file.
func (apk) manual(s Set, specs []string) sh.Script {
	return sh.Lines(sh.Group(installer.Await(apkLocks, "", s.LockTimeout)), sh.Cmd("apk", append([]string{"add", "--wait", installer.Seconds(s.LockTimeout)}, specs...)...)+" >&2")
}

// offers lists only available upgrades. An Alpine version is an upstream
// version and a revision, neither of which contains a hyphen.
func (apk) offers(s Set) sh.Script {
	return `newer=$(apk version -l '<' "$@") &&
printf '%s\n' "$newer" | awk '$2 == "<" { name = $1; sub(/-[^-]*-r[0-9]+$/, "", name); print name "|" $3 }' &&
if ` + oldApkLists(s.age()) + `; then echo 'lists old'; fi`
}

// oldApkLists returns a test for package lists older than age. Local
// repositories have no cached lists.
func oldApkLists(age time.Duration) sh.Script {
	return `grep -qs '^[^#]*://' /etc/apk/repositories /etc/apk/repositories.d/*.list && ` +
		`[ -z "$(find -L /etc/apk /var/cache/apk -name 'APKINDEX.*' -mmin -` + pkglists.Minutes(age) + `)" ]`
}

// transaction checks that all packages are available before it changes
// anything.
func (a apk) transaction(s Set, c changes) sh.Script {
	common := []string{"--wait", installer.Seconds(s.LockTimeout)}
	do := []sh.Script{sh.Group(installer.Await(apkLocks, "", s.LockTimeout))}
	if len(c.install)+len(c.upgrade) > 0 {
		fetch := "	" + sh.Cmd("apk", slices.Concat([]string{"update"}, common)...) + ` >&2 || {
		` + unfetched("apk update") + `
	}`
		specs := c.sought()
		offered := sh.Cmd("apk", slices.Concat([]string{"policy"}, bare(specs))...) + ` | awk '
/^[^ ].* policy:$/ { name = $1 }
/^  [^ ].*:$/ { sub(/:$/, "", $1); print name; print name "=" $1 }'`
		do = append(do, sh.Group(refreshed(specs, oldApkLists(s.age()), fetch, offered, insteadApk)))
	}
	if len(c.remove) > 0 {
		args := slices.Concat([]string{"del"}, common)
		if s.Purge {
			args = append(args, "--purge")
		}
		do = append(do, sh.Cmd("apk", append(args, c.remove...)...)+" >&2")
	}
	for _, args := range a.additions(c) {
		age := []string{"--cache-max-age", string(pkglists.Minutes(s.age()))}
		do = append(do, sh.Cmd("apk", slices.Concat([]string{"add"}, common, age, args)...)+" >&2")
	}
	return sh.Lines(do...)
}

// additions returns the arguments of each "apk add" call.
func (apk) additions(c changes) [][]string {
	var all [][]string
	if len(c.install) > 0 {
		all = append(all, c.install)
	}
	if len(c.upgrade) > 0 {
		all = append(all, append([]string{"--upgrade"}, c.upgrade...))
	}
	return all
}

// insteadApk finds what provides the package.
const insteadApk = `apk search --quiet --exact "$name" | sort -u | xargs | awk -v "name=$name" '
NF && index(" " $0 " ", " " name " ") == 0 { print "use a package that provides it: " $0 }'`

// preview simulates one change after the other.
func (a apk) preview(_ Set, c changes) sh.Script {
	var show []sh.Script
	announce := func(verb string, args []string, instead sh.Script) {
		show = append(show, c.sideEffects(sh.Cmd("apk", append([]string{verb, "--simulate"}, args...)...), `sed -n 's/^  //p'`, apkTable, instead))
	}
	if len(c.remove) > 0 {
		announce("del", c.remove, "")
	}
	for _, args := range a.additions(c) {
		announce("add", args, insteadApk)
	}
	return sh.Lines(show...)
}

// apkTable reads lines such as "( 1/12) Upgrading musl (1.2.4-r0 -> 1.2.5-r0)".
const apkTable = `awk '
sub(/^\([ 0-9]+\/[0-9]+\) /, "") && $3 ~ /^\(/ {
	verb = tolower($1); sub(/ing$/, "", verb)
	version = $NF; gsub(/[()]/, "", version)
	print verb (verb ~ /ll$/ ? "s" : "es"), $2, version
}'`

// hold is unsupported: apk pins packages by a version in the world file, which
// a version in Names provides.
func (apk) hold([]string, bool) sh.Script { return "" }
