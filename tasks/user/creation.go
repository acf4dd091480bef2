package user

import (
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// creation is the marker of a home that useradd(8) may have filled only in part. Its line is the path.
const creation = "creation"

// add runs useradd, under a marker if that also creates the home. Only a signal leaves the marker.
// An empty home means the default one.
func (m markers) add(useradd sh.Script, createsHome bool, home string) sh.Script {
	if !createsHome {
		return sh.Lines(m.forget(), sh.Group(useradd))
	}
	return sh.Lines(m.forget(), sh.Subshell(m.findNewHome(home)+"marker="+m.path(creation)+` status=0
[ -e "$line" ] || `+sh.Subshell(mark)+` 2>/dev/null || :
`+sh.Subshell(useradd)+` || status=$?
[ $status -gt 128 ] || rm -f "$marker"
exit $status`))
}

// findNewHome sets $line to the home that useradd(8) will create.
func (m markers) findNewHome(home string) sh.Script {
	if home != "" {
		return "line=" + sh.Word(home) + "\n"
	}
	defaults := sh.Word(below(m.etc, "default/useradd"))
	return `base=
if [ -r ` + defaults + ` ]; then base=$(sed -n 's/^HOME=//p' ` + defaults + ` | tail -n 1); fi
line=${base:-/home}/` + sh.Word(m.user) + "\n"
}

// lookBegun prints "begun" and the marker if that exists, and "partial" and the home if that does too.
func (m markers) lookBegun() sh.Script {
	marker := m.path(creation)
	return "if [ -e " + marker + " ]; then (\n" + m.readEntry() + `printf 'begun %s\n' ` + marker + `
if [ -d "$home" ] && [ "$(cat ` + marker + `)" = "$home" ]; then printf 'partial %s\n' "$home"; fi
) fi`
}

// planBegun refuses a partial home, since it may have the user's own files by now.
func (m markers) planBegun(c *tasks.Change, got string) error {
	marker, home := printed(got, "begun"), printed(got, "partial")
	if home != "" {
		return fmt.Errorf("the creation of %s was interrupted, so it may lack files of the skeleton: "+
			"move it aside to have it created again, or remove %s to keep it as it is", home, marker)
	}
	if marker != "" && !c.Empty() {
		c.Steps[0].Do = sh.Lines("rm -f "+m.path(creation), sh.Group(c.Steps[0].Do))
	}
	return nil
}
