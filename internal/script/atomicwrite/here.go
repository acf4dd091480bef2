package atomicwrite

import "github.com/hrun-dev/hrun/tasks/sh"

// Here is like [Beside] for the name $n in the current directory, whose real path is in $d. The steps
// only create "./$n", a file or a link. Here labels it as a [File] is, and renames it.
func Here(steps ...sh.Script) sh.Script {
	label := whenLabeling(`if [ -L "./$n" ]; then label_for link "${d%/}/$n" "./$n"; else ` + labelFile + `; fi`)
	sync := sh.Script(`if [ ! -L "./$n" ]; then ` + syncCandidate + `; fi`)
	return beside("umask 077\n"+private(""), "", sh.Lines(steps...), label, sync, makeRoom, Rename)
}

// makeRoom removes what a rename cannot replace: an empty directory or, with BusyBox, a link to a directory.
const makeRoom sh.Script = `if [ -d "../$n" ]; then
	if [ ! -L "../$n" ]; then rmdir "../$n"; elif mv --help 2>&1 | grep -q BusyBox; then rm "../$n"; fi
fi`
