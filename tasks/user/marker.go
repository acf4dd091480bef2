package user

import (
	"net/url"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// markers are the files that show unfinished work on the home directory of a user. The entry
// in passwd(5) cannot: useradd(8) and usermod(8) write it first, and userdel(8) removes it even after a failure.
type markers struct{ user, etc string }

// path returns a shell word. The directory has the version of the format.
func (m markers) path(kind string) sh.Script {
	state := sh.Script(`"${hrun_state:-/var/lib/hrun}"`)
	if m.etc != "" {
		state = sh.Word(path.Join(m.etc, "../state"))
	}
	return state + sh.Word("/user-1/"+url.PathEscape(m.user)+"."+kind)
}

// forget removes all markers, which must not apply to a later user of the same name.
func (m markers) forget() sh.Script {
	return "rm -f " + m.path(userID.field) + " " + m.path(groupID.field) + " " + m.path(creation) + " " + m.path(removal)
}

// lookUnfinished looks for interrupted work on the things that a task manages.
func (m markers) lookUnfinished(uid, group, home bool) sh.Script {
	var looks []sh.Script
	if uid {
		looks = append(looks, m.lookFormer(userID))
	}
	if group {
		looks = append(looks, m.lookFormer(groupID))
	}
	if home {
		looks = append(looks, m.lookBegun())
	}
	return sh.Lines(looks...)
}

// readEntry sets $uid, $gid and $home, which are empty without a local user.
func (m markers) readEntry() sh.Script {
	return `uid= gid= home=
while IFS=: read -r name _ id group _ dir _ || [ -n "$name" ]; do
	if [ "$name" = ` + sh.Word(m.user) + ` ]; then uid=$id gid=$group home=$dir; break; fi
done ` + whole(m.etc)("passwd") + "\n"
}

// mark adds $line to the file $marker, unless it is there, or the shell has no state directory.
const mark = `[ -n "${hrun_stateless-}" ] || grep -qsxF -e "$line" "$marker" || { mkdir -p "${marker%/*}" && printf '%s\n' "$line" >>"$marker"; } || exit
` + atomicwrite.Sync + ` "$marker" "${marker%/*}" "${marker%/*/*}" 2>/dev/null || :
`

// printed returns the rest of the line of got that starts with the words.
func printed(got, words string) string {
	_, rest, _ := strings.Cut("\n"+got, "\n"+words+" ")
	value, _, _ := strings.Cut(rest, "\n")
	return value
}
