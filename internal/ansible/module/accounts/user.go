package accounts

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/keyfile"
	"github.com/hrun-dev/hrun/internal/hosttask/passwd"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func manageUser(c *module.Call) (module.Result, error) {
	state := c.Choice("state", "present", "absent")
	a := readAccount(c)
	force, remove := c.Bool("force", false), c.Bool("remove", false)
	result := module.Result{"name": a.Name, "state": state}
	if state == "absent" {
		o, err := c.Do(passwd.Removal{Name: a.Name, Force: force, Home: remove, Local: a.Local})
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
	if passwd.Exists(o.Before) {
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
		a.Foretell(result, o.Before)
		return result, nil
	}
	return result, a.Describe(result, filecall.After(o))
}

func readAccount(c *module.Call) passwd.Account {
	optional := func(param string) *string {
		if !c.Has(param) {
			return nil
		}
		return new(field(c, param))
	}
	a := passwd.Account{
		Name: name(c), UID: number(c, "uid"), Shared: c.Bool("non_unique", false), Local: c.Bool("local", false),
		Group: field(c, "group"), SetGroups: c.Has("groups"), Append: c.Bool("append", false),
		Comment: optional("comment"), Shell: optional("shell"),
		Home: passwd.Home{
			Path: field(c, "home"), Create: c.Bool("create_home", true), Move: c.Bool("move_home", false),
			Skeleton: c.String("skeleton"),
		},
		Password: readPassword(c), Key: readKey(c),
	}
	for g := range strings.SplitSeq(strings.Join(c.Strings("groups"), ","), ",") {
		g = strings.TrimSpace(g)
		if strings.ContainsAny(g, ":\n\x00") {
			c.Invalid("%q is not a valid name", g)
		} else if g != "" {
			a.Groups = append(a.Groups, g)
		}
	}
	if a.Append && !a.SetGroups {
		c.Warn("append has no effect without groups")
	}
	a.New.Flag("-r", c.Bool("system", false))
	a.New.Value("-Z", c.String("seuser"))
	define(c, &a.New, "umask", c.String("umask"))
	define(c, &a.New, "uid_min", number(c, "uid_min"))
	define(c, &a.New, "uid_max", number(c, "uid_max"))
	return a
}

func readKey(c *module.Call) passwd.Key {
	if !c.Bool("generate_ssh_key", false) {
		return passwd.Key{}
	}
	k := passwd.Key{Force: c.Bool("force", false), Generator: keyfile.Generator{
		Type: cmp.Or(c.String("ssh_key_type"), "rsa"), Bits: c.Int("ssh_key_bits", 0),
		Comment: passwd.KeyComment, Passphrase: sh.NewSecret(c.String("ssh_key_passphrase")),
	}}
	if c.Has("ssh_key_comment") {
		k.Comment = sh.Word(c.String("ssh_key_comment"))
	}
	k.File = cmp.Or(c.String("ssh_key_file"), ".ssh/id_"+k.Type)
	return k
}

var hashed = lazyregexp.New(`^!*(\*+|\$[^$]+\$.*\$?[./0-9A-Za-z]+|[./0-9A-Za-z]{13})?$`)

func readPassword(c *module.Call) passwd.Password {
	hash := c.String("password")
	p := passwd.Password{
		Hash: sh.NewSecret(hash), Given: c.Has("password"), Initial: c.Choice("update_password", "always", "on_create") == "on_create",
		Lock: c.Bool("password_lock", false), Unlock: !c.Bool("password_lock", true),
	}
	if strings.ContainsAny(hash, ":\n\x00") {
		c.Invalid("the password must be a hash, without a colon or a newline")
	} else if !hashed().MatchString(hash) {
		c.Warn("password looks like plain text, but must be a hash; use the filter password_hash")
	}
	for i, param := range []string{"min", "max", "warn", "account_disable"} {
		param = "password_expire_" + param
		if c.Has(param) {
			p.Days[i] = strconv.Itoa(max(c.Int(param, 0), -1))
		}
	}
	if c.Has("expires") {
		seconds, err := strconv.ParseFloat(strings.TrimSpace(c.String("expires")), 64)
		if err != nil || !(math.Abs(seconds) < 1e14) {
			c.Invalid("expires must be a time in seconds since 1970, not %q", c.String("expires"))
		}
		p.Days[4] = strconv.Itoa(int(max(math.Floor(seconds/86400), -1)))
	}
	return p
}
