package sshkeys

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/keyfile"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
)

func authorizedKey(c *module.Call) (module.Result, error) {
	c.Require("user", "key")
	state := c.Choice("state", "present", "absent")
	a := keyfile.Authorization{
		User: c.String("user"), Path: c.String("path"),
		Directory: c.Bool("manage_dir", true), Follow: c.Bool("follow", false), Insecure: !c.Bool("validate_certs", true),
		Keys: keyfile.List{
			Text: c.String("key"), Absent: state == "absent", Exclusive: c.Bool("exclusive", false),
			Options: c.String("key_options"), SetOptions: c.Has("key_options"), Comment: c.String("comment"), SetComment: c.Has("comment"),
		},
	}
	if strings.ContainsAny(a.Keys.Options+a.Keys.Comment+a.Path+a.User, "\n\r") {
		c.Invalid("user, path, key_options and comment must not contain a newline")
	}
	web.Conceal(c, a.Keys.Text)
	result := module.Result{
		"user": a.User, "key": a.Keys.Text, "state": state, "path": c.Value("path"), "manage_dir": a.Directory, "follow": a.Follow,
		"key_options": c.Value("key_options"), "comment": c.Value("comment"), "exclusive": a.Keys.Exclusive, "validate_certs": !a.Insecure,
	}
	o, err := c.DoFetching(a)
	if err == nil {
		result["keyfile"] = keyfile.Path(o.Before)
	}
	return result, err
}
