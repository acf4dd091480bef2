// Package writable has check mode find that a file system is read-only, or a directory
// another user's.
package writable

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Need has the preview of the first step fail if the path, of a file that the change
// writes or makes, is on a read-only file system, or the user may not write there. That of
// the step itself comes after it.
func Need(c *tasks.Change, path string) {
	if c.Empty() {
		return
	}
	first := &c.Steps[0]
	if first.Preview == "" {
		first.Preview = look(path)
		return
	}
	first.Preview = sh.Lines(look(path), sh.Group(first.Preview))
}

// look asks the kernel, because to the test of busybox root can write anywhere. Of several
// mounts the one with the longest path counts, and of several there the last. A file is
// made in its directory first, also where one is mounted that is then written in place.
func look(path string) sh.Script {
	return `(
p=` + sh.Word(path) + ` at= how= mounted=
d=${p%/*}
if cd -P "$d/" 2>/dev/null; then
	d=$(pwd -P)
	d=${d%/} p=${d%/}/${p##*/}
fi
while read -r _ _ _ _ m o more; do
	case $d/ in "${m%/}"/*) [ "${#m}" -lt "${#at}" ] || at=$m how=$o,${more##* } ;; esac
	[ "$m" != "$p" ] || mounted=$o,${more##* }
done </proc/self/mountinfo
case ,$how,$mounted, in *,ro,*) echo "$p is on a read-only file system" >&2; exit 1 ;; esac
[ ! -d "$d/" ] || [ -w "$d/" ] || { echo "cannot write to $d: Permission denied" >&2; exit 1; }
)`
}
