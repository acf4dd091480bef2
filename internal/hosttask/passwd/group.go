package passwd

import (
	"cmp"
	"fmt"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Group is the task of the module group.
type Group = group

type group struct {
	Name, GID            string
	Shared               bool    // the GID may be another group's too
	New                  Options // for groupadd(8)
	Absent, Force, Local bool
}

func (g group) String() string { return "group " + g.Name }

func (g group) Probe() sh.Script { return g.Question().Probe }

// PrintsOnlyText reports whether the probe never prints a NUL byte, so that a shell can compare its output.
func (group) PrintsOnlyText() bool { return true }

func (g group) Question() tasks.Question {
	var primary sh.Script
	if g.Absent && !g.Force {
		primary = `for line in $found; do case $line in ` + sh.Word("group "+g.Name+":") + `*)
	line=${line%:}
	awk -F: -v gid="${line##*:}" '$4 == gid { print "primary " $1; exit }' /etc/passwd || return ;;
esac; done
`
	}
	return lookup{groups: []string{g.Name}, also: g.GID, local: g.Local}.question(primary)
}

func (g group) Plan(got string) (c tasks.Change, err error) {
	now, err := parse(got)
	if err != nil {
		return c, err
	}
	old, exists := now.group(g.Name)
	var args Options
	if g.Absent {
		if !exists {
			return tasks.Change{Tentative: "the group does not exist"}, nil
		}
		if now.has("primary") {
			err = StillPrimary(g.Name, now.more["primary"])
		}
		args.Flag("-f", g.Force)
		c.Differ("group", "present", "absent", login.Start+sh.Cmd("groupdel", append(args, g.Name)...))
		return equipped(c, now, err)
	}
	args.Value("-g", g.GID)
	args.Flag("-o", g.Shared)
	if !exists {
		c.Differ("group", "absent", describe("gid", g.GID), login.Start+sh.Cmd("groupadd", append(append(args, g.New...), g.Name)...))
	} else if g.GID != "" {
		c.Differ("gid", old.gid, g.GID, login.Start+sh.Cmd("groupmod", append(args, g.Name)...))
	}
	if other, taken := now.group(g.GID); taken && !c.Empty() && !g.Shared {
		err = fmt.Errorf("GID %s already exists: it belongs to the group %s", g.GID, other.name)
	}
	return equipped(c, now, err)
}

func (g group) Sample() (before, after string) {
	if g.Absent {
		return "tools\n", "tools\n"
	}
	return "tools\n", "group " + g.Name + ":" + cmp.Or(g.GID, "1000") + ":\ntools\n"
}

// describe lists the properties of a new user or group, given as pairs of a name and a value.
func describe(pairs ...string) string {
	s := "present"
	for ; len(pairs) > 0; pairs = pairs[2:] {
		if pairs[1] != "" {
			s += ", " + pairs[0] + " " + pairs[1]
		}
	}
	return s
}

// StillPrimary returns the error for a group that cannot be removed.
func StillPrimary(group, user string) error {
	return fmt.Errorf("group %s is the primary group of user %s: change the user's group or remove the user first", group, user)
}
