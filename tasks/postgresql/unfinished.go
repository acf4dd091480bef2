package postgresql

import (
	"crypto/sha256"
	"fmt"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A marker shows that the SQL of a [Statement] has begun and not ended. It is in the state directory, or in a
// temporary one if that cannot be written, as for a task that runs as nobody.

// locateMarker sets $marker to the one that exists, or else to its usual path. It is named after the task, not
// its SQL, so that it outlasts a correction. The directory has the version of the format.
func (s Statement) locateMarker() sh.Script {
	name := fmt.Sprintf("postgresql-1/unfinished-%.8x", sha256.Sum256([]byte(s.String())))
	return runas.OwnDirectory + "marker_name=" + sh.Word(name) + ` marker_uid=$(id -u)
marker=$hrun_state/$marker_name
spare_states="/var/tmp/hrun-state-$marker_uid /tmp/hrun-state-$marker_uid /dev/shm/hrun-state-$marker_uid"
for spare in $spare_states; do
	if [ -e "$spare/$marker_name" ] && _own "$spare"; then marker=$spare/$marker_name; fi
done
`
}

// writeMarker follows [Statement.locateMarker], and exits if no directory has room.
const writeMarker sh.Script = `mark() { mkdir -p "${marker%/*}" && true >"$marker"; } 2>/dev/null
mark_in_spare() {
	for spare in $spare_states; do
		mkdir -m 700 "$spare" 2>/dev/null
		marker=$spare/$marker_name
		if _own "$spare" && mark; then return 0; fi
	done
	return 1
}
if ! { [ -n "$hrun_state" ] && mark; } && ! mark_in_spare; then
	echo "the SQL has not run, because hrun cannot write its marker in $hrun_state or $spare_states; make room there, or use a single transaction" >&2
	exit 1
fi
` + atomicwrite.Sync + ` "$marker" "${marker%/*}" "${marker%/*/*}" 2>/dev/null || :
`
