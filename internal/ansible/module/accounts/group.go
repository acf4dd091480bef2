package accounts

import (
	"cmp"
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/user"
)

func manageGroup(c *module.Call) (module.Result, error) {
	state := c.Choice("state", "present", "absent")
	g := group{
		Name: name(c), GID: number(c, "gid"), Absent: state == "absent",
		Shared: c.Bool("non_unique", false), Force: c.Bool("force", false), Local: c.Bool("local", false),
	}
	if g.Shared && g.GID == "" {
		c.Invalid("non_unique needs gid")
	}
	if g.Force && g.Local {
		c.Invalid("force and local are mutually exclusive")
	}
	system := c.Bool("system", false)
	g.New.flag("-r", system)
	g.New.define(c, "gid_min", number(c, "gid_min"))
	g.New.define(c, "gid_max", number(c, "gid_max"))
	o, err := c.Do(g)
	result := module.Result{"name": g.Name, "state": state}
	if err != nil {
		return failed(result, o, err)
	}
	now, err := parse(o.After)
	if e, ok := now.group(g.Name); ok {
		result["gid"], result["system"] = integer(e.gid), system
	}
	return result, err
}

// group is the task of the module group.
type group struct {
	Name, GID            string
	Shared               bool    // the GID may be another group's too
	New                  options // for groupadd(8)
	Absent, Force, Local bool
}

func (g group) String() string { return "group " + g.Name }

func (g group) Probe() sh.Script { return g.Question().Probe }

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
	var args options
	if g.Absent {
		if !exists {
			return tasks.Change{Tentative: "the group does not exist"}, nil
		}
		if now.has("primary") {
			err = &user.PrimaryError{Group: g.Name, User: now.more["primary"]}
		}
		args.flag("-f", g.Force)
		c.Differ("group", "present", "absent", login.Start+sh.Cmd("groupdel", append(args, g.Name)...))
		return equipped(c, now, err)
	}
	args.value("-g", g.GID)
	args.flag("-o", g.Shared)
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
