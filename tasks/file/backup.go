package file

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// keep returns the step of a replacement that backs up the old file, if requested; see
// the package documentation. It names the copy with link(2), which never
// overwrites, so the task fails if another process takes the number first. A
// secret's backup is readable only by the user who writes it.
func (r replacement) keep() sh.Script {
	if r.datedBackup {
		return `if [ -f "../$n" ] && [ ! -L "../$n" ]; then ` + atomicwrite.BackUp(`"../$n"`) + `; fi`
	}
	if !r.backup {
		return ""
	}
	copied := sh.Script(`{ cp --preserve=all "../$n" "./$n~" 2>/dev/null || cp -p "../$n" "./$n~"; }`)
	if r.owner != "" {
		copied += " && " + sh.Cmd("chown", r.owner) + ` "./$n~"`
	}
	if r.mode != "" {
		copied += " && " + sh.Cmd("chmod", withdrawn(r.mode)) + ` "./$n~"`
	}
	if r.secret {
		copied = `cp "../$n" "./$n~" && chmod 600 "./$n~"`
	}
	copied = `{ ! ` + atomicwrite.GetsDefaultACL(`"./$n~"`) + ` || ` + atomicwrite.DropACL(`"./$n~"`) + `; } && ` + copied
	return `if [ -f "../$n" ] && [ ! -L "../$n" ]; then
	i=1
	while [ -e "../$n.~$i~" ] || [ -L "../$n.~$i~" ]; do
		if [ -f "../$n.~$i~" ] && [ ! -L "../$n.~$i~" ] && cmp -s "../$n" "../$n.~$i~"; then i=; break; fi
		i=$((i + 1))
	done
	[ -z "$i" ] || { ` + copied + ` && ` + atomicwrite.Sync + ` "./$n~" && ln "./$n~" "../$n.~$i~" && rm -f "./$n~"; }
fi`
}

// withdrawn returns a chmod(1) argument that removes every permission not in
// the octal mode, and adds none.
func withdrawn(mode string) string {
	bits, _ := strconv.ParseUint(mode, 8, 32)
	var clauses []string
	for i, who := range []string{"u", "g", "o"} {
		lacking := ""
		for j, right := range []string{"r", "w", "x"} {
			if bits&(0o400>>(3*i+j)) == 0 {
				lacking += right
			}
		}
		if bits&(0o4000>>i) == 0 && who != "o" {
			lacking += "s"
		}
		clauses = append(clauses, fmt.Sprintf("%s-%s", who, lacking))
	}
	return strings.Join(clauses, ",")
}
