package accounts

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/hostfile"
)

func manageUser(c *module.Call) (module.Result, error) {
	state := c.Choice("state", "present", "absent")
	a := readAccount(c)
	force, remove := c.Bool("force", false), c.Bool("remove", false)
	result := module.Result{"name": a.Name, "state": state}
	if state == "absent" {
		o, err := c.Do(removal{Name: a.Name, Force: force, Home: remove, Local: a.Local})
		if err != nil {
			return failed(result, o, err)
		}
		if o.Changed {
			result["force"], result["remove"] = force, remove
		}
		return result, nil
	}
	o, err := c.Do(a)
	if err != nil {
		return failed(result, o, err)
	}
	before, _ := parse(o.Before)
	if before.exists {
		result["append"], result["move_home"] = a.Append, a.Home.Move
	} else {
		result["system"], result["create_home"] = c.Bool("system", false), a.Home.Create
	}
	if a.Password.Given {
		result["password"] = "NOT_LOGGING_PASSWORD"
	}
	if a.SetGroups {
		result["groups"] = strings.Join(c.Strings("groups"), ",")
	}
	if o.Planned {
		a.predict(result, before)
		return result, nil
	}
	now, err := parse(hostfile.After(o))
	result["uid"], result["group"] = integer(now.uid), integer(now.gid)
	result["comment"], result["home"], result["shell"] = now.comment, now.home, now.shell
	if a.Key.File != "" {
		result["ssh_key_file"], result["ssh_fingerprint"], result["ssh_public_key"] = now.more["keyfile"], now.more["fingerprint"], now.more["public"]
	}
	return result, err
}

// predict adds what a planned change is certain to leave.
func (a account) predict(result module.Result, before state) {
	if before.exists {
		result["uid"], result["comment"], result["home"], result["shell"] = integer(before.uid), before.comment, before.home, before.shell
		result["group"] = integer(before.gid)
	}
	if g, ok := before.group(a.Group); g.gid == unnumbered {
		delete(result, "group")
	} else if ok {
		result["group"] = integer(g.gid)
	}
	if a.UID != "" {
		result["uid"] = integer(a.UID)
	}
	if a.Comment != nil {
		result["comment"] = *a.Comment
	}
	if a.Shell != nil {
		result["shell"] = cmp.Or(before.more["shell"], *a.Shell)
	}
	if a.Home.Path != "" {
		result["home"] = before.more["target"]
	}
}

func readAccount(c *module.Call) account {
	optional := func(param string) *string {
		if !c.Has(param) {
			return nil
		}
		return new(field(c, param))
	}
	a := account{
		Name: name(c), UID: number(c, "uid"), Shared: c.Bool("non_unique", false), Local: c.Bool("local", false),
		Group: field(c, "group"), SetGroups: c.Has("groups"), Append: c.Bool("append", false),
		Comment: optional("comment"), Shell: optional("shell"),
		Home: home{
			Path: field(c, "home"), Create: c.Bool("create_home", true), Move: c.Bool("move_home", false),
			Skeleton: c.String("skeleton"),
		},
		Password: readPassword(c), Key: readKey(c),
	}
	for g := range strings.SplitSeq(strings.Join(c.Strings("groups"), ","), ",") {
		if g = strings.TrimSpace(g); strings.ContainsAny(g, ":\n\x00") {
			c.Invalid("%q is not a valid name", g)
		} else if g != "" {
			a.Groups = append(a.Groups, g)
		}
	}
	if a.Append && !a.SetGroups {
		c.Warn("append has no effect without groups")
	}
	a.New.flag("-r", c.Bool("system", false))
	a.New.value("-Z", c.String("seuser"))
	a.New.define(c, "umask", c.String("umask"))
	a.New.define(c, "uid_min", number(c, "uid_min"))
	a.New.define(c, "uid_max", number(c, "uid_max"))
	return a
}
