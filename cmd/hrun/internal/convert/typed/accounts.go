package typed

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

func userRule(c *Call) Work {
	name, absent := gocode.F("Name", c.Text("name")), isAbsent(c)
	removal := []gocode.Field{gocode.F("Absent", absent), gocode.F("RemoveHome", c.Bool("remove", false)), gocode.F("Force", c.Bool("force", false))}
	if absent.Const == true {
		c.Honor("uid", "group", "groups", "append", "comment", "shell", "home", "create_home", "move_home", "system", "update_password")
		return oneTask("user.Account", append([]gocode.Field{name}, removal...)...)
	}
	key, replace := keyType(c), gocode.Expr{}
	if !key.IsZero() {
		replace = c.Bool("force", false)
	}
	if absent.Const == false {
		removal = nil
	}
	return oneTask("user.Account", append([]gocode.Field{
		name, gocode.F("UID", c.Get("uid", Int, gocode.Int(0))), gocode.F("System", c.Bool("system", false)),
		gocode.F("Group", c.Text("group")), gocode.F("Groups", membership(c)),
		gocode.F("Comment", optional(c, "comment", Text)), gocode.F("Shell", optional(c, "shell", Text)),
		gocode.F("Home", c.Text("home")), gocode.F("NoHome", gocode.Not(c.Bool("create_home", true))), gocode.F("MoveHome", c.Bool("move_home", false)),
		gocode.F("Password", passwordOf(c)), gocode.F("KeepPassword", keepsPassword(c)), gocode.F("Locked", optional(c, "password_lock", Bool)),
		gocode.F("KeyType", key), gocode.F("ReplaceKey", replace),
	}, removal...)...)
}

func passwordOf(c *Call) gocode.Expr {
	if !c.Has("password") {
		return gocode.Expr{}
	}
	hash := unlessEmpty(c, "password")
	if strings.Contains(hash.Code, "vars.Eval[") { // such as password_hash, with another salt in each build
		c.Refuse("its password is computed")
	}
	return gocode.Call("sh.NewSecret", hash)
}

func keepsPassword(c *Call) gocode.Expr {
	when := c.Get("update_password", Text, gocode.String("always"))
	keeps := gocode.Binary(when, "==", gocode.String("on_create"))
	if valid := gocode.Or(gocode.Binary(when, "==", gocode.String("always")), keeps); valid.Const == false {
		c.Refuse("update_password is not valid")
	} else if c.Err == nil {
		c.Require(valid, "update_password must be always or on_create")
	}
	return keeps
}

// keyType returns the type of key to generate, which is empty for none.
func keyType(c *Call) gocode.Expr {
	generate, kind := c.Bool("generate_ssh_key", false), c.Get("ssh_key_type", Text, gocode.String("rsa"))
	if generate.Const == false {
		return gocode.Expr{}
	} else if !neverEmpty(kind) {
		kind = gocode.Call("cmp.Or", kind, gocode.String("rsa"))
	}
	if generate.Const == true {
		return kind
	}
	c.Declare("keyTypeIf", `// keyTypeIf returns the type of an account's key if one is wanted.
func keyTypeIf(wanted bool, keyType string) string {
	if wanted {
		return keyType
	}
	return ""
}`)
	return gocode.Call("keyTypeIf", generate, kind)
}

// neverEmpty reports whether a text has a literal part.
func neverEmpty(e gocode.Expr) bool {
	return slices.ContainsFunc(e.Parts(), func(part gocode.Expr) bool { text, _ := part.Text(); return text != "" })
}

// groupID returns gid. The task takes 0 for any, but only root can have that, and has it already.
func groupID(c *Call) gocode.Expr {
	id := c.Get("gid", Int, gocode.Int(0))
	if id.Const == nil {
		return gocode.Call("int64", id)
	}
	return id
}

func membership(c *Call) gocode.Expr {
	add := c.Bool("append", false)
	if !c.Has("groups") {
		return gocode.Expr{}
	}
	var omitted gocode.Expr
	if add.Const == true {
		omitted = gocode.List("string")
	}
	groups := c.Get("groups", Texts, omitted)
	items, literal := groups.Items()
	if !literal {
		items = []gocode.Expr{gocode.Code("%s...", groups)}
	}
	switch add.Const {
	case true:
		return gocode.Call("user.In", items...)
	case false:
		return gocode.Call("user.OnlyIn", items...)
	}
	return gocode.Struct("user.Membership", gocode.F("Names", groups), gocode.F("Exact", gocode.Not(add)))
}

func groupRule(c *Call) Work {
	absent := isAbsent(c)
	fields := []gocode.Field{gocode.F("Name", c.Text("name")), gocode.F("Absent", absent)}
	switch {
	case absent.Const == true:
		c.Honor("gid", "system")
	case absent.Const == false:
		fields = append(fields, gocode.F("GID", groupID(c)), gocode.F("System", c.Bool("system", false)))
	case c.Has("gid") || c.Has("system"): // an absent group must not have them
		return c.Refuse("state is not a constant")
	}
	return Work{Tasks: []gocode.Expr{gocode.Struct("user.Group", fields...)}}
}
