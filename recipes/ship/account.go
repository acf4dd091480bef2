package ship

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/user"
)

// account creates a system user that cannot log in. It leaves an existing one as it is, since
// somebody may depend on its shell.
type account struct{ Name string }

func (a account) user() user.User {
	return user.User{Name: a.Name, Group: a.Name, System: true, Home: "/var/lib/" + a.Name, Shell: "/usr/sbin/nologin"}
}

func (a account) String() string                   { return a.user().String() }
func (a account) Probe() sh.Script                 { return a.user().Probe() }
func (a account) Sample() (before, after string)   { return a.user().Sample() }
func (a account) Effects(got string) tasks.Effects { return a.wanted(got).Effects(got) }

func (a account) Plan(got string) (tasks.Change, error) { return a.wanted(got).Plan(got) }

func (a account) wanted(got string) user.User {
	existing := user.User{Name: a.Name}
	c, err := existing.Plan(got)
	if err == nil && c.Empty() {
		return existing
	}
	return a.user()
}
