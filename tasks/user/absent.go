package user

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// validateAbsent rejects removing root, and setting properties on an absent
// user.
func (u User) validateAbsent() error {
	if u.Name == "root" {
		return errors.New("refusing to remove root")
	}
	texts := u.Group + u.Home + u.Shell + u.Comment + string(u.Lock) + u.Expires
	if u.UID != 0 || texts != "" || len(u.Groups.Names) > 0 || u.Groups.Exact || u.DefaultGroup || u.CreateHome || u.System || u.KeepPassword || !u.Password.IsZero() {
		return errors.New("an absent user can only have Name and RemoveHome")
	}
	return nil
}

// probeAbsent prints "user" and an entry of passwd(5), "absent" or "foreign",
// whether there are tools, and whether the user has processes or has left a home.
func (u User) probeAbsent(in input) sh.Script {
	var home, remains sh.Script
	if u.RemoveHome {
		home = safelink.CheckFound(`"${home%/*}"`)
		remains = u.markers().lookRemains()
	}
	return sh.Lines(sh.Group(lookUser(in, u.Name)), tools, `if [ -n "$found" ]; then
`+home+lookBusy(u.etc)+`
fi`, remains)
}

// planAbsent removes an existing user, unless the UID is 0.
func (u User) planAbsent(got string) (c tasks.Change, err error) {
	head, rest, _ := strings.Cut(got, "\n")
	now, err := parseEntry(u.Name, head)
	if err != nil {
		return c, err
	}
	if !now.there {
		return u.markers().planRemains(got)
	}
	if now.uid == "0" {
		return c, fmt.Errorf("refusing to remove user %s, which has user id 0", u.Name)
	}
	tools, busy, _ := strings.Cut(rest, "\n")
	if busy != "" {
		return c, &BusyError{User: u.Name}
	}
	was, remove := "present", sh.Cmd("userdel", u.Name)
	if u.RemoveHome {
		was, remove = "present, home "+now.home, sh.Cmd("userdel", "-r", u.Name)
	}
	c.Differ("user", was, "absent", u.markers().remove(remove, u.RemoveHome))
	return needing(tools == "tools", c)
}
