// Package atomicwrite builds scripts that prepare a file or directory in a private
// location next to its destination, and then rename it into place.
package atomicwrite

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Beside returns a script that runs the steps in a private directory next to p.
// They create "./$n", and the last one must rename it to the destination,
// "../$n". They may also use the name "$n~". On exit, undo runs and both
// temporary names are removed. undo must not contain single quotes.
func Beside(p string, undo sh.Script, steps ...sh.Script) sh.Script {
	return beside("n="+sh.Word(path.Base(p))+"\n"+Enter(path.Dir(p), ""), undo, steps...)
}

// beside is [Beside], given the script that sets $n and enters the private directory.
func beside(start, undo sh.Script, steps ...sh.Script) sh.Script {
	if undo != "" {
		undo += "; "
	}
	return `(
` + start + `trap '` + undo + `rmdir "../$t" 2>/dev/null || { rm -rf "./$n" "./$n~"; cd .. && rmdir "$t"; }; ` + Forget + `' EXIT
` + sh.Lines(steps...) + `
)`
}

// Enter returns the start of a subshell that creates a private directory "$t" in dir, and
// changes to it. It leaves the real path of dir in $d. Until the caller sets another trap, the
// directory is removed on exit, and then last runs, which must not contain single quotes. Another
// trap must run [Forget].
//
// dir may belong to another user, who could swap in a link at any time. So the shell stays
// inside the directory that it created, after verifying its owner and location. See
// [safelink.Enter] for which links may lead to dir. If the shell lacks the non-POSIX -O test,
// stat(1) provides the owner.
func Enter(dir string, last sh.Script) sh.Script {
	return `umask 077
cd -P ` + sh.Word(dir) + ` && { [ "$PWD" = ` + sh.Word(dir) + ` ] || ` + sh.Group(safelink.Enter(dir)) + `; } && d=$PWD || exit
` + private(last)
}

// private is the part of [Enter] that starts in "$d". After cd -P, dash and BusyBox have $PWD from
// getcwd(3). Other shells work it out before they change the directory, so they have to look again.
func private(last sh.Script) sh.Script {
	return sweep + "\n" + Note(`"$d"`) + `t=$(mktemp -d ./` + Template + ` 2>&1) || { printf 'cannot write to %s: %s\n' "$d" "${t##*: }" >&2; ` + Forget + `; exit 1; }
t=./${t##*/}
` + Trapped(`cd -P "$d" && rmdir "$t"; `+Forget+"; "+last) +
		`cd -P "$t" && { [ -O . ] 2>/dev/null || [ "$(stat -c %u .)" = "$(id -u)" ]; } && [ "$PWD" = "${d%/}/${t#./}" ] &&
	{ [ -z "${BASH_VERSION-}${KSH_VERSION-}${ZSH_VERSION-}" ] || [ "$(pwd -P)" = "$PWD" ]; } ||
	{ echo "another process is modifying $d" >&2; exit 1; }
`
}

// Directory is like [Beside], but replaces a directory. The old one is removed
// recursively, so nothing may be mounted in it. The optional keep script runs
// between the two renames, when the old directory, if any, is at "./$n~".
//
// The path is briefly missing between the renames. A host crash at that moment
// leaves the old directory under ".hrun."; any other failure is rolled back.
func Directory(p string, keep sh.Script, steps ...sh.Script) sh.Script {
	return Beside(p, `[ -z "$exchanging" ] || [ -e "../$n" ] || [ ! -e "./$n~" ] || mv -T "./$n~" "../$n"`, append(
		append([]sh.Script{`exchanging=`}, steps...),
		sh.Subshell(Unmounted(p)),
		`rm -rf "./$n~"`,
		`sync -f .`,
		`if [ -d "../$n" ]; then exchanging=1 && mv -T "../$n" "./$n~"; fi`,
		keep,
		`mv -T "./$n" "../$n"`,
		Relabel(`"../$n"`),
		syncParent,
	)...)
}

// HasEntries returns a test for whether the directory that a shell word names has any. It starts no
// program, and so can confirm an empty listing.
func HasEntries(dir sh.Script) sh.Script {
	return `(set +f; for e in ` + dir + `/* ` + dir + `/.[!.]* ` + dir + `/..?*; do [ ! -e "$e" ] && [ ! -L "$e" ] || exit 0; done; exit 1)`
}

// Unmounted returns a script that exits 1 if anything is mounted under p. On
// macOS, the local transport provides a tool for that.
func Unmounted(p string) sh.Script {
	return `if [ -n "${hrun_tools-}" ]; then ` + sh.Cmd("hrun-unmounted", p) + ` || exit; else while read -r _ _ _ _ at _; do
	case $at in ` + listed(p) + `/*) printf '%s is mounted; unmount it first\n' "$at" >&2; exit 1 ;; esac
done </proc/self/mountinfo; fi`
}

// MountedAt returns a test for whether p is a mount point.
func MountedAt(p string) sh.Script {
	return `(while read -r _ _ _ _ at _; do
	case $at in ` + listed(p) + `) exit 0 ;; esac
done </proc/self/mountinfo; exit 1)`
}

// listed escapes p as in proc_pid_mountinfo(5).
func listed(p string) sh.Script {
	return sh.Word(strings.NewReplacer(`\`, `\134`, " ", `\040`, "\t", `\011`).Replace(p))
}

// Trapped makes a subshell run command on exit, even after a signal. command
// must not contain single quotes.
func Trapped(command sh.Script) sh.Script {
	return `trap '` + command + `' EXIT
` + exitOnSignals + "\n"
}

const exitOnSignals = `trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM`
