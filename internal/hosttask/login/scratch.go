package login

import "github.com/hrun-dev/hrun/tasks/sh"

// ProgramDirectory sets $hrun_copy to a new private directory, if possible one in which a program can
// run. A user may have no home, and any of the candidates may be mounted with noexec.
const ProgramDirectory sh.Script = `for hrun_copy in "$HOME" /var/tmp "${TMPDIR:-/tmp}"; do
	hrun_copy=$(mktemp -d "$hrun_copy/.hrun-program.XXXXXX" 2>/dev/null) || continue
	{ true >"$hrun_copy/.test" && chmod 700 "$hrun_copy/.test" && "$hrun_copy/.test"; } 2>/dev/null && break
	rm -rf "$hrun_copy"
	hrun_copy=
done
[ -n "$hrun_copy" ] || hrun_copy=$(mktemp -d) || exit
`
