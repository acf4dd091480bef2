// Package settings has the modules for the host's name, time zone, locales and alternatives.
package settings

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks/alternatives"
)

func setAlternative(c *module.Call) (module.Result, error) {
	c.Require("name", "path")
	a := alternatives.Choice{Name: c.String("name"), Path: c.String("path"), Link: c.String("link")}
	a.State = map[string]alternatives.State{
		"selected": alternatives.Selected, "present": alternatives.Present, "auto": alternatives.Auto, "absent": alternatives.Absent,
	}[c.Choice("state", "selected", "present", "auto", "absent")]
	if c.Has("priority") {
		a.Priority = new(c.Int("priority", 0))
	}
	for _, item := range c.Dicts("subcommands") {
		var fields [3]string
		for i, key := range []string{"name", "link", "path"} {
			v, _ := item.Lookup(key)
			fields[i] = fmt.Sprint(v)
			if v == nil {
				c.Invalid("each of the subcommands needs a name, a link and a path")
			}
		}
		a.Followers = append(a.Followers, alternatives.Follower{Name: fields[0], Link: fields[1], Path: fields[2]})
	}
	_, err := c.Do(a)
	return nil, err
}
