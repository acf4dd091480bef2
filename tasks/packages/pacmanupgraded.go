package packages

import "github.com/hrun-dev/hrun/tasks/sh"

// pacmanProbe is the pacman branch of [Upgraded.Probe].
func (u Upgraded) pacmanProbe() sh.Script {
	return `newer=$(` + outdatedPacman + `) || exit
printf '%s\n' "$newer" | awk 'NF == 4 { print $1 "|" $2 "|" $4 }' | sort
if ` + oldPacmanLists(u.age()) + `; then echo 'lists old'; fi`
}

// pacmanUpgrade marks the lists as stale on failure, because pacman touches
// their directory even if it fetched nothing.
func (u Upgraded) pacmanUpgrade() sh.Script {
	return sh.Lines(sh.Group(awaitPacman(u.LockTimeout)), sh.Group(`pacman --sync --refresh --sysupgrade --noconfirm >&2 || {
	status=$?
	`+agePacmanLists+`
	exit "$status"
}`))
}
