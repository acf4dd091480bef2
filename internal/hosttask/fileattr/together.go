package fileattr

import (
	"path"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// CanMakeTogether reports whether nested directories end up the same if they get the attributes only
// once all exist. So a directory must take neither its group nor a bit of its mode from its parent,
// and its owner must be able to create the next one.
func (a Attributes) CanMakeTogether() bool {
	const writeAndSearch = 0o300
	usable := a.Mode.numeric() && a.Mode.Apply(0, true)&writeAndSearch == writeAndSearch
	return usable && a.Group != "" && a.Flags == "" && a.Context == [4]string{}
}

// MakeTogether returns a script like mkdir -p, which gives the attributes to a directory and to the
// parents that it creates. It takes three processes however many those are; see
// [Attributes.CanMakeTogether]. The path is absolute and clean.
//
// If that fails, only the topmost of them stays, as if they had been made one by one. The next run would
// not give the others their attributes.
func (a Attributes) MakeTogether(dir string) sh.Script {
	list := sh.Cmd("set", "--", dir) + "\n"
	for parent := path.Dir(dir); parent != "/"; parent = path.Dir(parent) {
		list += "[ -d " + sh.Word(parent) + ` ] || set -- "$@" ` + sh.Word(parent) + "\n"
	}
	give := sh.Lines(sh.Cmd("chown", "-h", "--", a.Owners())+` "$@"`, sh.Cmd("chmod", "--", a.Mode.ForChmod())+` "$@"`)
	return sh.Group(list + `mkdir -p "$1" && ` + give + ` || {
	status=$?
	while [ $# -gt 1 ]; do rmdir "$1" 2>/dev/null; shift; done
	exit $status
}`)
}
