package hostfile

import "github.com/hrun-dev/hrun/tasks/sh"

// Visible returns a command that fails if a directory that cannot be searched hides whether
// the file that a shell word names exists.
func Visible(word sh.Script) sh.Script {
	return sh.Subshell(`top=` + word + `
until [ -e "$top" ] || [ "$top" = . ]; do top=$(dirname -- "$top") || exit; done
[ -e "$top" ] && { [ ! -d "$top" ] || [ -x "$top" ]; } || { printf 'cannot search %s: permission denied\n' "$top" >&2; exit 1; }`)
}
