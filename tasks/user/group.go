package user

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Group ensures that a group exists in /etc/group. Membership is set on each
// [User].
type Group struct {
	Name   string
	GID    int64 // 0 means any; changing it does not update files; a GID in use is a [TakenError]
	System bool  // allocate a new group's GID from the system range

	// Absent removes the group; only Name may be set. Plan returns a
	// [PrimaryError] if it is a user's primary group.
	Absent bool

	etc string // empty means /etc
}

var (
	_ tasks.Task    = Group{}
	_ tasks.Sampler = Group{}
)

// Validate checks the name and GID, and rejects removing the root group.
func (g Group) Validate() error {
	errs := []error{checkName("group", g.Name), checkID(g.GID)}
	switch {
	case g.Absent && g.Name == "root":
		errs = append(errs, errors.New("refusing to remove the root group"))
	case g.Absent && (g.GID != 0 || g.System):
		errs = append(errs, errors.New("an absent group can only have a Name"))
	}
	return errors.Join(errs...)
}

// String returns "group NAME".
func (g Group) String() string { return "group " + g.Name }

// Probe prints "group NAME:GID", "absent" or "foreign", and whether the tools
// are installed. It then names any other group with the desired GID or, for
// Absent, a user whose primary group it is.
func (g Group) Probe() sh.Script { return g.look(whole(g.etc)) }

func (g Group) look(in input) sh.Script {
	look := sh.Lines(sh.Group(lookGroup(in, g.Name)), lookTaken(in, "group", g.Name, g.GID))
	if !g.Absent {
		return look
	}
	return sh.Lines(look, sh.Group(`while IFS=: read -r name _ _ group _ || [ -n "$name" ]; do
	if [ -n "$found" ] && [ "$group" = "${found#*:}" ]; then printf 'primary %s\n' "$name"; break; fi
done `+in("passwd")))
}

func lookGroup(in input, name string) sh.Script {
	return `found=
while IFS=: read -r name _ id _ || [ -n "$name" ]; do
	if [ "$name" = ` + sh.Word(name) + ` ]; then found=$name:$id; break; fi
done ` + in("group") + `
if [ -n "$found" ]; then
	printf 'group %s\n' "$found"
else
` + foreign("group", name) + `
fi
` + tools
}

// foreign returns the script that prints "foreign" if the host has a name that
// is not in its files, and otherwise "absent". getent(1) exits with 2 for a
// name that no source has; musl has no other source than the files.
func foreign(database, name string) sh.Script {
	return `	if command -v getent >/dev/null; then ` + sh.Cmd("getent", database, name) + ` >/dev/null; else (exit 2); fi
	rc=$?
	case $rc in 0) echo foreign ;; 2) echo absent ;; *) exit $rc ;; esac`
}

// tools prints whether useradd is installed.
const tools sh.Script = `if command -v useradd >/dev/null; then echo tools; else echo 'no tools'; fi`

func below(etc, file string) string {
	if etc == "" {
		etc = "/etc"
	}
	return etc + "/" + file
}

// seenGroup is the parsed output of lookGroup.
type seenGroup struct {
	there   bool
	gid     string
	tools   bool
	taken   string // another group with the desired GID
	primary string // a user whose primary group it is
}

func parseGroup(name, got string) (s seenGroup, err error) {
	head, rest, _ := strings.Cut(got, "\n")
	tools, more, _ := strings.Cut(rest, "\n")
	s.tools = tools == "tools"
	if !s.tools && tools != "no tools" {
		return s, fmt.Errorf("group %s: probe printed %q, want tools or no tools", name, rest)
	}
	for line := range strings.Lines(more) {
		switch word, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " "); word {
		case "taken":
			s.taken = value
		case "primary":
			s.primary = value
		}
	}
	gid, there := strings.CutPrefix(head, "group "+name+":")
	switch {
	case there:
		s.there, s.gid = true, gid
	case head == "foreign":
		return s, &ForeignError{"group", name}
	case head != "absent":
		return s, fmt.Errorf("group %s: probe printed %q, want a group entry", name, head)
	}
	return s, nil
}

// Plan creates or removes the group, or changes its GID.
func (g Group) Plan(got string) (c tasks.Change, err error) {
	if err := g.Validate(); err != nil {
		return c, err
	}
	now, err := parseGroup(g.Name, got)
	if err != nil {
		return c, err
	}
	id := strconv.FormatInt(g.GID, 10)
	switch {
	case g.Absent && now.there && now.primary != "":
		return c, &PrimaryError{Group: g.Name, User: now.primary}
	case now.taken != "" && now.gid != id:
		return c, &TakenError{Kind: "group", Name: g.Name, ID: g.GID, By: now.taken}
	case g.Absent && now.there:
		c.Differ("group", "present, gid "+now.gid, "absent", sh.Cmd("groupdel", g.Name))
	case g.Absent:
	case !now.there:
		c.Differ("group", "absent", g.describe(), sh.Cmd("groupadd", g.arguments()...))
	case g.GID != 0:
		c.Differ("gid", now.gid, id, sh.Cmd("groupmod", "-g", id, g.Name))
	}
	return needing(now.tools, c)
}

// needing returns the change, or a [ToolsError] if it cannot be made.
func needing(tools bool, c tasks.Change) (tasks.Change, error) {
	if !tools && !c.Empty() {
		return tasks.Change{}, &ToolsError{}
	}
	if !c.Empty() && c.Steps[0].Field != homeField { // creating a home does not write to /etc
		writable.Need(&c, "/etc/passwd")
	}
	return c, nil
}

func (g Group) describe() string {
	if g.GID != 0 {
		return fmt.Sprintf("present, gid %d", g.GID)
	}
	return "present"
}

func (g Group) arguments() (args []string) {
	if g.System {
		args = append(args, "-r")
	}
	if g.GID != 0 {
		args = append(args, "-g", strconv.FormatInt(g.GID, 10))
	}
	return append(args, g.Name)
}

// Sample simulates a host without the group.
func (g Group) Sample() (before, after string) {
	if g.Absent {
		return "absent\ntools\n", "absent\ntools\n"
	}
	id := g.GID
	if id == 0 {
		id = 1000
	}
	return "absent\ntools\n", fmt.Sprintf("group %s:%d\ntools\n", g.Name, id)
}
