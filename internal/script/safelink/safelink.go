// Package safelink distinguishes trusted symbolic links from those that another
// user could use to redirect a task. It trusts links owned by root, the current
// user, and the user who invoked sudo(8). A sudoers(5) rule that only allows
// running hrun therefore does not confine that user.
package safelink

import "github.com/hrun-dev/hrun/tasks/sh"

// Trusted is the pattern, for a case command, of the IDs of the users whose links are trusted.
const Trusted sh.Script = `0|"${SUDO_UID:-0}"|"$(id -u)"`

// refuse prints the error for an untrusted link. path is expanded inside double
// quotes.
func refuse(path sh.Script) sh.Script {
	return `printf '%s\n' "` + path + ` is a link that $(stat -c %U "` + path + `") created, and is not followed: run as that user, or create the link as root" >&2`
}

// walk enters dir one component at a time. At an untrusted link, it runs
// refused and exits 2.
//
// A directory's owner can replace its entries at any time. So walk inspects
// each component from its parent and, unless it is a link, verifies the
// resulting working directory. The ctime reveals a link that was swapped while
// being read, unless that happens within one tick (a few milliseconds) of the
// file system clock.
//
// The optional script last runs before each component $c that is not a link,
// with the rest of the path in $l.
func walk(dir, refused, last sh.Script) sh.Script {
	return `l=` + dir + `/
cd /
while [ -n "$l" ]; do
	c=${l%%/*} l=${l#*/} w=$(pwd -P)
	if [ -L "./$c" ]; then
		s=$(stat -c '%u %i %z' "./$c") t=$(readlink "./$c")
		[ "$s" = "$(stat -c '%u %i %z' "./$c")" ] || s=
		case $s in "0 "*|"${SUDO_UID:-0} "*|"$(id -u) "*) ;; *) ` + refused + `; exit 2 ;; esac
		case $t in /*) cd / ;; esac
		l=$t/$l
	else
		` + last + `cd -P "./$c" || exit 2
		case $c in ''|.|..) ;; *) [ "$(pwd -P)" = "${w%/}/$c" ] || { printf 'another process is modifying %s\n' "$w" >&2; exit 2; } ;; esac
	fi
done`
}

// Enter returns a command that changes to dir, and exits 2 if the path has an
// untrusted link. The shell then stays in that directory even if the path
// changes.
func Enter(dir string) sh.Script {
	d := sh.Word(dir)
	return `cd -P ` + d + ` && if [ "$(pwd -P)" != ` + d + ` ]; then
` + walk(d, refuse(`${w%/}/$c`), "") + `
fi`
}

// In returns a script that runs the steps in dir, using [Enter].
func In(dir string, steps ...sh.Script) sh.Script {
	return "(\n" + Enter(dir) + " || exit\n" + sh.Lines(steps...) + "\n)"
}

// Check returns a probe preamble that exits 2 if [Enter] would. It starts no
// process unless the path contains a link.
//
// Every file probe includes it, so it is kept short and leaves races to Enter.
func Check(dir string) sh.Script { return CheckFound(sh.Word(dir)) }

// CheckFound is like [Check], but takes the directory as a shell word.
func CheckFound(dir sh.Script) sh.Script {
	return `q=` + dir + `
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e ` + dir + ` ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in ` + Trusted + `) ;; *) ` + refuse(`$1`) + `; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way ` + dir + `
fi
`
}

// Followed returns a test for whether path, a shell word, is a trusted link to
// a directory. If so, it sets $at to the resolved path.
func Followed(path sh.Script) sh.Script {
	return `{ [ -L ` + path + ` ] && [ -d ` + path + ` ] && at=$(
` + walk(path, ":", "") + ` 2>/dev/null
pwd -P); }`
}

// FollowedFile is like [Followed], for a link to a regular file.
func FollowedFile(path sh.Script) sh.Script {
	return `{ [ -L ` + path + ` ] && [ -f ` + path + ` ] && at=$(
` + walk(path, ":", `[ -n "$l" ] || { printf '%s\n' "${w%/}/$c"; exit; }; `) + ` 2>/dev/null
exit 2); }`
}
