package user

import (
	"path"
	"strconv"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// lookTaken returns a script that prints "taken NAME" if another entry in file,
// passwd or group, has the ID.
func lookTaken(in input, file, name string, id int64) sh.Script {
	if id == 0 {
		return ""
	}
	return sh.Group(`while IFS=: read -r name _ id _ || [ -n "$name" ]; do
	if [ "$id" = ` + sh.Script(strconv.FormatInt(id, 10)) + ` ] && [ "$name" != ` + sh.Word(name) + ` ]; then printf 'taken %s\n' "$name"; break; fi
done ` + in(file))
}

// lookBusy returns a script that prints "busy" if a process runs as $uid. Like
// usermod and userdel, it ignores processes with a different root directory, as
// in containers.
func lookBusy(etc string) sh.Script {
	proc := sh.Word(path.Join(path.Dir(below(etc, "passwd")), "../proc"))
	return `r=$(stat -L -c %d:%i /) || exit
for s in $(grep -sl "^Uid:.*[[:space:]]$uid[[:space:]]" ` + proc + `/[0-9]*/status); do
	if [ "$(stat -L -c %d:%i "${s%status}root" 2>/dev/null)" = "$r" ]; then echo busy; break; fi
done`
}
