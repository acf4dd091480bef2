package packages

import (
	"slices"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// pacman is the package manager of Arch Linux.
type pacman struct{}

// present looks for a package: pacman makes an empty database wherever it runs.
func (pacman) present() sh.Script {
	return `{ for file in /var/lib/pacman/local/*/desc; do break; done; [ -e "$file" ]; }`
}

// list queries all packages. Given names, pacman resolves providers, and has
// the same exit status for a missing package and a failure.
func (pacman) list() sh.Script {
	return `all=$(pacman -Q) &&
printf '%s\n' "$all" | awk '` + askedOf + `$1 in asked { print $1 "||installed|" $2 "|" }' "$@"`
}

// askedOf is an awk(1) preamble that moves the arguments into asked, so that
// the program reads standard input.
const askedOf = `BEGIN { for (i = 1; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
`

// transaction removes before it installs, because pacman does not do both at
// once.
func (p pacman) transaction(s Set, c changes) sh.Script {
	do := []sh.Script{sh.Group(awaitPacman(s.LockTimeout))}
	if len(c.install)+len(c.upgrade) > 0 { // remove nothing if one of them is unavailable
		do = append(do, sh.Group(refreshPacman(c.sought(), s.age())))
	}
	if len(c.remove) > 0 {
		do = append(do, p.remove(s, c.remove, "--noconfirm")+" >&2")
	}
	if len(c.install) > 0 {
		do = append(do, p.install(c.install, "--noconfirm")+" >&2")
	}
	if len(c.upgrade) > 0 {
		do = append(do, sh.Group(p.upgrade(c.upgrade, "--noconfirm"))+" >&2")
	}
	return sh.Lines(do...)
}

// remove also removes dependent packages.
func (pacman) remove(s Set, names []string, options ...string) sh.Script {
	if s.Purge {
		options = append(options, "--nosave")
	}
	return sh.Cmd("pacman", slices.Concat([]string{"--remove", "--cascade"}, options, []string{"--"}, names)...)
}

func (pacman) install(specs []string, options ...string) sh.Script {
	return sh.Cmd("pacman", slices.Concat([]string{"--sync", "--needed"}, options, []string{"--"}, specs)...)
}

// upgrade skips packages that are newer than the repository's version, which
// pacman would downgrade.
func (p pacman) upgrade(names []string, options ...string) sh.Script {
	return `there=$(pacman --query --quiet) && newer=$(` + outdatedPacman + ` | awk 'NF == 4 { print $1 }') || exit
set -- $(for name in ` + words(names) + `; do
	printf '%s\n' "$there" | grep -qxF -e "$name" && ! printf '%s\n' "$newer" | grep -qxF -e "$name" || echo "$name"
done)
[ "$#" = 0 ] || ` + p.install(nil, options...) + ` "$@"`
}

// preview simulates the removal and the installation.
func (p pacman) preview(s Set, c changes) sh.Script {
	var show, more []sh.Script
	announce := func(simulate, instead sh.Script) {
		show = append(show, c.sideEffects(simulate, `sed -n 's/^error: //p'`, "cat", instead))
	}
	if len(c.remove) > 0 {
		s.Purge = false // pacman rejects --nosave with --print
		announce(p.remove(s, c.remove, "--print", "--print-format", "removes %n %v"), "")
	}
	options := []string{"--print", "--print-format", "installs %n %v"}
	if len(c.install) > 0 {
		more = append(more, p.install(c.install, options...))
	}
	if len(c.upgrade) > 0 {
		more = append(more, sh.Group(p.upgrade(c.upgrade, options...)))
	}
	if len(more) > 0 {
		announce(sh.Group(sh.Lines(more...)), insteadPacman)
	}
	return sh.Lines(show...)
}

// hold is unsupported: IgnorePkg is left to the administrator.
func (pacman) hold([]string, bool) sh.Script { return "" }
