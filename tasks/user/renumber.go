package user

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ownerID is a number that usermod(8) also changes on the files of the home directory. Until it
// has, a marker has a line "ID HOME" for each number that they may have.
type ownerID struct {
	field    string // of the step
	option   sh.Script
	variable sh.Script // that [markers.readEntry] sets
}

var (
	userID  = ownerID{"uid", "-u", "$uid"}
	groupID = ownerID{"group", "-g", "$gid"}
)

// lookFormer prints "former", the field, the present number and those that files may still have, if any.
// It leaves that line in $former_FIELD.
func (m markers) lookFormer(id ownerID) sh.Script {
	found := "former_" + sh.Script(id.field)
	return sh.Group(found + "=\nif [ -e " + m.path(id.field) + " ]; then " + found + "=$(\n" + m.readEntry() + `former=
while read -r id dir; do
	if [ "$dir" = "$home" ] && [ "$id" != "` + id.variable + `" ]; then former="$former $id"; fi
done <` + m.path(id.field) + ` || exit
[ -z "$former" ] || echo "former ` + sh.Script(id.field) + " " + id.variable + `$former"
) || exit; fi
[ -z "$` + found + `" ] || echo "$` + found + `"`)
}

// isRenumbering reports whether the probe has found an unfinished change of a number.
func isRenumbering(got string) bool { return printed(got, "former") != "" }

// planOwners gives the steps that change a number their markers, and finishes earlier changes. That
// comes before a change of the home, and the UID first: usermod(8) skips a home with another owner.
func (m markers) planOwners(c *tasks.Change, got string) {
	next := 0
	for _, id := range []ownerID{userID, groupID} {
		present, rest, _ := strings.Cut(printed(got, "former "+id.field), " ")
		former := strings.Fields(rest)
		at := slices.IndexFunc(c.Steps, func(s tasks.Step) bool { return s.Field == id.field })
		if at < 0 && len(former) > 0 {
			at = next
			c.Steps = slices.Insert(c.Steps, at, tasks.Step{
				Op: tasks.Update, Field: id.field, Was: present + ", unfinished", Want: present, Do: m.usermod(id, present),
			})
		}
		if at >= 0 {
			c.Steps[at].Do, next = m.renumber(id, former, c.Steps[at].Do), at+1
		}
	}
}

func (m markers) usermod(id ownerID, number string) sh.Script {
	return sh.Cmd("usermod", string(id.option), number, m.user)
}

// renumber runs change under a marker. It first returns to the former numbers, so that only
// usermod(8) ever touches the files: it knows which homes to leave alone, and follows no links.
func (m markers) renumber(id ownerID, former []string, change sh.Script) sh.Script {
	s := m.readEntry() + "marker=" + m.path(id.field) + ` line="` + id.variable + ` $home" status=0` + "\n" + mark
	for _, number := range former {
		s += m.usermod(id, number) + " || status=$?\n"
	}
	s += sh.Subshell(change) + ` || status=$?
if [ $status = 0 ]; then rm -f "$marker"; exit; fi
`
	if len(former) == 0 { // a refusal leaves nothing to finish
		s += m.readEntry() + `if [ "$line" = "` + id.variable + ` $home" ]; then rm -f "$marker"; exit $status; fi` + "\n"
	}
	// The message of usermod(8) lacks a newline.
	return s + `printf '\nfiles in %s may still have the old owner or group: remove the cause, or correct them and remove %s\n' "$home" "$marker" >&2
exit $status`
}
