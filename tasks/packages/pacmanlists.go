package packages

import (
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// outdatedPacman prints "name version -> new version" for each upgrade, with an
// extra word for packages in IgnorePkg (pacman.conf(5)). Status 1 means that
// there are none.
const outdatedPacman = `{ pacman --query --upgrades || [ "$?" = 1 ]; }`

// offers lists only available upgrades that are not ignored.
func (pacman) offers(s Set) sh.Script {
	return `newer=$(` + outdatedPacman + `) &&
printf '%s\n' "$newer" | awk '` + askedOf + `NF == 4 && $1 in asked { print $1 "|" $4 }' "$@" &&
if ` + oldPacmanLists(s.age()) + `; then echo 'lists old'; fi`
}

// oldPacmanLists returns a test for lists older than age or than the
// configuration. The directory's mtime is the last fetch; a list's mtime is the
// repository's last change.
func oldPacmanLists(age time.Duration) sh.Script {
	return `[ ! -d /var/lib/pacman/sync ] ||
	[ -z "$(find /var/lib/pacman/sync -maxdepth 0 -mmin -` + pkglists.Minutes(age) + `)" ] ||
	[ -n "$(find /etc/pacman.conf /etc/pacman.d -name gnupg -prune -o -type f -newer /var/lib/pacman/sync -print)" ]`
}

// agePacmanLists makes the lists count as old.
const agePacmanLists = `touch -c -t 197001010000 /var/lib/pacman/sync`

// refreshPacman fetches the lists if they are old or lack one of the packages.
// pacman sets the time of their directory even if it could fetch nothing.
func refreshPacman(specs []string, age time.Duration) sh.Script {
	fetch := `	if ! pacman --sync --refresh --noconfirm >&2; then
		` + agePacmanLists + `
		` + unfetched("pacman --sync --refresh") + `
	fi`
	const offered = `found=$(pacman --sync --list) &&
	printf '%s\n' "$found" | awk '{ print $2; print $2 "=" $3 }'`
	return refreshed(specs, oldPacmanLists(age), fetch, offered, insteadPacman)
}

// insteadPacman reads the descriptions of all packages.
const insteadPacman = `pacman --sync --info | awk -v "name=$name" '
$1 == "Name" { package = $3; there = there || package == name }
/^(Provides|Replaces|Groups) / {
	for (i = 3; i <= NF; i++) {
		other = $i
		sub(/[<>=].*/, "", other)
		if (other == name) others[$1] = others[$1] " " package
	}
}
END {
	if (there) exit
	if ("Provides" in others) print "use a package that provides it:" others["Provides"]
	else if ("Replaces" in others) print "use its replacement:" others["Replaces"]
	else if ("Groups" in others) print "list the packages of that group:" others["Groups"]
}'`

// awaitPacman returns a script that waits for pacman's lock and names its
// holder. The lock is held while the file exists, and the holder has it open.
func awaitPacman(timeout time.Duration) sh.Script {
	return `lock=/var/lib/pacman/db.lck
holder() {
	[ -e "$lock" ] || return 0
	for open in /proc/[0-9]*/fd/*; do
		[ "$open" -ef "$lock" ] || continue
		pid=${open#/proc/} pid=${pid%%/*}
		command=$(tr '\0\n' '  ' </proc/"$pid"/cmdline)
		echo "process $pid (${command% }), which holds $lock"
		return
	done
	echo "$lock, which no process has open: remove it if pacman is not running"
}
` + installer.UntilReleased(timeout)
}
