package accounts

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/passwd"
)

func manageGroup(c *module.Call) (module.Result, error) {
	state := c.Choice("state", "present", "absent")
	g := passwd.Group{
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
	g.New.Flag("-r", system)
	define(c, &g.New, "gid_min", number(c, "gid_min"))
	define(c, &g.New, "gid_max", number(c, "gid_max"))
	o, err := c.Do(g)
	result := module.Result{"name": g.Name, "state": state}
	if err != nil {
		return failed(result, o, err)
	}
	gid, exists, err := g.Number(o.After)
	if exists {
		result["gid"], result["system"] = gid, system
	}
	return result, err
}
