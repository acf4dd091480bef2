package atomicwrite

import (
	"path"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Clear returns a script that removes a directory with all that is in it.
//
// It checks for mounts first, because -xdev and similar options miss bind
// mounts from the same file system. GNU rm works on open directories, so a link
// cannot redirect it. busybox rm does not, so it is never asked to recurse.
func Clear(dir string) sh.Script {
	name := "./" + path.Base(dir)
	return safelink.In(path.Dir(dir), sh.Group(Unmounted(dir)), `if rm --help 2>&1 | grep -q one-file-system; then
	`+sh.Cmd("rm", "-rf", "--one-file-system", name)+`
else
`+sh.Lines(
		sh.Cmd("find", name, "-xdev", "!", "-type", "d", "-exec", "rm", "-f", "{}", "+"),
		sh.Cmd("find", name, "-xdev", "-depth", "-type", "d", "-exec", "rmdir", "{}", "+"),
	)+`
fi`)
}
