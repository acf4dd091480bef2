// Package link tells the symbolic links that a task follows from those by which
// another user of the host could lead it elsewhere. It follows those of root, of the user
// who works, and of the one who became that user with sudo(8). So a rule of sudoers(5) that
// allows no more than to run hrun does not confine that user.
package link

import "github.com/hrun-dev/hrun/tasks/sh"

// refuse says that the link at the path, which stands between double quotes, is not
// followed.
func refuse(path sh.Script) sh.Script {
	return `printf '%s\n' "` + path + ` is a link that $(stat -c %U "` + path + `") created, and is not followed: run as that user, or create the link as root" >&2`
}

// walk goes to the directory that the word names, one name after the other. At a link
// that is not to be followed it runs refused and exits the shell with 2.
//
// Who owns a directory on the way can put something else in place of any name in it
// at any time. So the shell looks at each name from the directory that the name is in,
// and if it is not a link, the kernel must say that it has led there. The time of
// change tells that a link was exchanged while it was read, unless the clock of the
// file system, which ticks every few milliseconds, stood still meanwhile.
func walk(dir, refused sh.Script) sh.Script {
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
		cd -P "./$c" || exit 2
		case $c in ''|.|..) ;; *) [ "$(pwd -P)" = "${w%/}/$c" ] || { printf 'another process is modifying %s\n' "$w" >&2; exit 2; } ;; esac
	fi
done`
}

// Enter returns the command that goes to a directory, and exits the shell with 2 if
// a link of someone else leads there. From then on the shell is in that directory,
// whatever becomes of its path.
func Enter(dir string) sh.Script {
	d := sh.Word(dir)
	return `cd -P ` + d + ` && if [ "$(pwd -P)" != ` + d + ` ]; then
` + walk(d, refuse(`${w%/}/$c`)) + `
fi`
}

// In returns the script that runs the steps in a directory, as [Enter] goes there.
func In(dir string, steps ...sh.Script) sh.Script {
	return "(\n" + Enter(dir) + " || exit\n" + sh.Lines(steps...) + "\n)"
}

// Check returns what a probe begins with whose remedy goes to the directory: it exits
// the shell with 2 if [Enter] would. Unless there is a link on the way, it starts no
// process.
//
// It is in every probe about a file, and so it is short, and leaves it to Enter to
// care for links that are exchanged meanwhile.
func Check(dir string) sh.Script { return CheckFound(sh.Word(dir)) }

// CheckFound is [Check] for a directory that only the shell knows, by a word.
func CheckFound(dir sh.Script) sh.Script {
	return `q=` + dir + `
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e ` + dir + ` ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) ` + refuse(`$1`) + `; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way ` + dir + `
fi
`
}

// Followed returns the test whether the path, a word of the shell, is a symbolic
// link to a directory that a task follows. The path of the directory is then in $at.
func Followed(path sh.Script) sh.Script {
	return `{ [ -L ` + path + ` ] && [ -d ` + path + ` ] && at=$(
` + walk(path, ":") + ` 2>/dev/null
pwd -P); }`
}
