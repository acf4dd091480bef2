package user

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// removal is the marker of a home that userdel(8) may have left. Its line is "UID INODE HOME".
const removal = "removal"

// remove runs userdel, under a marker if that also removes a home which the user owns.
func (m markers) remove(userdel sh.Script, withHome bool) sh.Script {
	if !withHome {
		return sh.Lines(sh.Subshell(userdel), m.forget())
	}
	return m.readEntry() + "marker=" + m.path(removal) + `
rm -f "$marker" || exit
if [ -d "$home" ] && [ "$(stat -c %u -- "$home")" = "$uid" ]; then
line="$uid $(stat -c %i -- "$home") $home"
` + mark + `fi
if ` + sh.Subshell(userdel) + `; then ` + m.forget() + `; exit; else status=$?; fi
` + m.readEntry() + `[ -z "$uid" ] || rm -f "$marker"
exit $status`
}

// lookRemains prints "remains", the inode and the path of a home that has outlasted its user, and
// "kept" with a reason if it is not safe to remove.
// It ignores an empty mount point, and a directory that is now another user's home.
func (m markers) lookRemains() sh.Script {
	return "if [ -e " + m.path(removal) + " ]; then (\n" + m.readEntry() + `[ -z "$uid" ] || exit 0
marker=` + m.path(removal) + `
read -r uid inode home <"$marker" && [ -d "$home" ] || exit 0
real=$(cd -P -- "$home" && pwd -P) || exit
kept=
while IFS=: read -r name _ id _ _ dir _ || [ -n "$name" ]; do
	dir=$(cd -P -- "${dir:-/}" 2>/dev/null && pwd -P) || dir=
	case $dir in "$real") exit 0 ;; "${real%/}"/*) kept="it contains the home of $name" ;; esac
	[ "$id" != "$uid" ] || kept="its owner is now $name"
done ` + whole(m.etc)("passwd") + `
! getent passwd "$uid" >/dev/null 2>&1 || kept="its owner is now another user"
[ "$(stat -c %i -- "$home")" = "$inode" ] || kept='it has been replaced'
[ "$(stat -c %u -- "$home")" = "$uid" ] || kept='it has another owner'
[ "$real" = "${home%/}" ] || [ ! -L "${home%/}" ] || kept='it is a link'
mount=$(printf '%s\n' "$real" | sed 's/\\/\\134/g; s/ /\\040/g; s/	/\\011/g')
! grep -qsF " $mount " /proc/self/mounts || [ -n "$(ls -A -- "$home")" ] || exit 0
! grep -qsF -e " $mount " -e " $mount/" /proc/self/mounts || kept='something is mounted in it'
busy=$(` + lookBusy(m.etc) + `) || exit
[ -z "$busy" ] || kept='its owner has running processes'
printf 'remains %s %s\n' "$inode" "$home"
[ -z "$kept" ] || printf 'kept %s\nmarker %s\n' "$kept" "$marker"
) fi`
}

// remainder returns the home that has outlasted its user, if any.
func remainder(got string) (inode, home string) {
	inode, home, _ = strings.Cut(printed(got, "remains"), " ")
	return inode, home
}

// planRemains removes what [markers.lookRemains] has found.
func (m markers) planRemains(got string) (c tasks.Change, err error) {
	inode, home := remainder(got)
	reason := printed(got, "kept")
	if !path.IsAbs(home) {
		return c, nil
	}
	if reason != "" {
		return c, fmt.Errorf("user %s is gone, but %s was not removed, because %s: see what in it is still needed, and then remove %s",
			m.user, home, reason, printed(got, "marker"))
	}
	home = path.Clean(home)
	name := sh.Word("./" + path.Base(home))
	c.Differ(homeField, "present, "+home, "absent", sh.Lines(
		safelink.In(path.Dir(home), `[ "$(stat -c %i `+name+`)" = `+sh.Word(inode)+` ]`, "rm -rf "+name),
		m.forget(),
	))
	return c, nil
}
