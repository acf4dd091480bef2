package system

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/kernelstate"
)

func sysctl(c *module.Call) (module.Result, error) {
	c.Require("name")
	s := kernelstate.Sysctl{
		Name: c.String("name"), Value: c.String("value"), Absent: c.Choice("state", "present", "absent") == "absent", File: c.String("sysctl_file"),
		Lenient: c.Bool("ignoreerrors", false), Reload: c.Bool("reload", true), Live: c.Bool("sysctl_set", false),
	}
	if err := s.Validate(); err != nil {
		c.Invalid("%w", err)
	}
	_, err := c.Do(s.Tasks()...)
	return nil, err
}
