package user

import (
	"path"
	"strconv"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// lookTaken returns the script that prints "taken" and the name of another user or
// group, of the file passwd or group, that has the id.
func lookTaken(in input, file, name string, id int64) sh.Script {
	if id == 0 {
		return ""
	}
	return sh.Group(`while IFS=: read -r name _ id _ || [ -n "$name" ]; do
	if [ "$id" = ` + sh.Script(strconv.FormatInt(id, 10)) + ` ] && [ "$name" != ` + sh.Word(name) + ` ]; then printf 'taken %s\n' "$name"; break; fi
done ` + in(file))
}

// lookBusy returns the script that prints "busy" if a process runs as the user whose
// number is in $uid. As to the tools that refuse it then, those of a container with
// another root directory do not count.
func lookBusy(etc string) sh.Script {
	proc := sh.Word(path.Join(path.Dir(below(etc, "passwd")), "../proc"))
	return `r=$(stat -L -c %d:%i /) || exit
for s in $(grep -sl "^Uid:.*[[:space:]]$uid[[:space:]]" ` + proc + `/[0-9]*/status); do
	if [ "$(stat -L -c %d:%i "${s%status}root" 2>/dev/null)" = "$r" ]; then echo busy; break; fi
done`
}
