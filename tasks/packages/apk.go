package packages

import (
	"slices"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// apk is the package manager of Alpine.
type apk struct{}

// apkLocks are what apk locks.
var apkLocks = []string{"/lib/apk/db/lock"}

func (apk) present() sh.Script { return "[ -s /lib/apk/db/installed ]" }

// list reads the database itself: apk has the same status for a package that is
// not there and for a failure. A record is lines of a letter and a value, and
// ends with an empty line. What is not in the list of wishes goes with the last
// package that needs it.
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

// manual adds packages that are installed to the list of wishes.
func (apk) manual(s Set, specs []string) sh.Script {
	return sh.Lines(sh.Group(await(apkLocks, "", s.LockTimeout)), sh.Cmd("apk", append([]string{"add", "--wait", seconds(s.LockTimeout)}, specs...)...)+" >&2")
}

// offers lists only what is newer than what is installed. A version of Alpine
// is one of upstream and a revision, each without a hyphen.
func (apk) offers(s Set) sh.Script {
	return `newer=$(apk version -l '<' "$@") &&
printf '%s\n' "$newer" | awk '$2 == "<" { name = $1; sub(/-[^-]*-r[0-9]+$/, "", name); print name "|" $3 }' &&
if ` + oldApkLists(s.age()) + `; then echo 'lists old'; fi`
}

// oldApkLists returns the test whether the lists of packages are older than that. Of
// repositories that are directories, there are no lists on the host that could be.
func oldApkLists(age time.Duration) sh.Script {
	return `grep -qs '^[^#]*://' /etc/apk/repositories /etc/apk/repositories.d/*.list && [ -z "$(find -L /etc/apk /var/cache/apk -name 'APKINDEX.*' -mmin -` + minutes(age) + `)" ]`
}

// transaction looks whether everything is there before it changes anything.
func (a apk) transaction(s Set, c changes) sh.Script {
	common := []string{"--wait", seconds(s.LockTimeout)}
	do := []sh.Script{sh.Group(await(apkLocks, "", s.LockTimeout))}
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
		do = append(do, sh.Cmd("apk", slices.Concat([]string{"add"}, common, []string{"--cache-max-age", string(minutes(s.age()))}, args)...)+" >&2")
	}
	return sh.Lines(do...)
}

// additions returns what "apk add" is told, one time after the other.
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
	foresee := func(verb string, args []string, instead sh.Script) {
		show = append(show, c.foresee(sh.Cmd("apk", append([]string{verb, "--simulate"}, args...)...), `sed -n 's/^  //p'`, apkTable, instead))
	}
	if len(c.remove) > 0 {
		foresee("del", c.remove, "")
	}
	for _, args := range a.additions(c) {
		foresee("add", args, insteadApk)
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

// hold returns nothing: apk holds what has a version in its list of wishes,
// and that is what a version in Names gives it.
func (apk) hold([]string, bool) sh.Script { return "" }
