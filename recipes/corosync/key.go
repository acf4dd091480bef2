package corosync

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// authkey is the key's file, with a warning if an existing one changes.
type authkey struct {
	file.Secret
	Warning string
}

// Plan adds the warning to the file's plan.
func (k authkey) Plan(got string) (tasks.Change, error) {
	c, err := k.Secret.Plan(got)
	if !c.Empty() && c.Steps[0].Was != "absent" {
		c.Warning = k.Warning
	}
	return c, err
}
