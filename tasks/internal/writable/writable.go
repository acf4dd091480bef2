// Package writable lets check mode detect read-only file systems and unwritable
// directories.
package writable

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Need prepends a check to the first step's preview. It fails if path is on a
// read-only file system, or the user cannot write to its directory.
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

// look reads the mount table, because busybox test assumes that root can write
// anywhere. The last mount with the longest matching path wins. The directory
// must be writable even for a mounted file, since the new content is staged
// there.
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
