package typed

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

// userRule leaves passwords to the module, which has other rules for locks.
func userRule(c *Call) Work {
	name := gocode.F("Name", c.Text("name"))
	if c.Choice("state", "present") == "absent" {
		if c.Flag("force", false) {
			return c.Refuse("no task removes a user by force")
		}
		c.Honor("uid", "group", "groups", "append", "comment", "shell", "home", "create_home", "system")
		removal := gocode.Struct("user.User", name, gocode.F("Absent", gocode.Bool(true)), gocode.F("RemoveHome", c.Bool("remove", false)))
		return Work{Tasks: []gocode.Expr{removal}}
	}
	c.Honor("force", "remove", "update_password")
	if c.Flag("generate_ssh_key", false) || c.Flag("move_home", false) {
		return c.Refuse("no task generates a user's key or moves a home directory")
	}
	group, shell, comment := c.Text("group"), c.Text("shell"), c.Text("comment")
	// The module would clear the property, and the task leaves it alone.
	if c.Has("comment") && !neverEmpty(comment) {
		return c.Refuse("comment may be empty")
	}
	if c.Has("shell") && !neverEmpty(shell) {
		if shell.Const != nil || c.MayOmit("shell") {
			return c.Refuse("shell may be empty")
		}
		c.Require(gocode.Binary(shell, "!=", gocode.String("")), "a user's shell must not be empty")
	}
	home := c.Text("home")
	for _, e := range slices.Concat(home.Parts(), shell.Parts()) {
		if text, _ := e.Text(); strings.ContainsAny(text, "~$") || len(text) > 1 && e.Code == home.Code && path.Clean(text) != text {
			return c.Refuse("home or shell is no plain path")
		}
	}
	return Work{Tasks: []gocode.Expr{gocode.Struct("user.User",
		name, gocode.F("UID", accountID(c, "uid")), gocode.F("System", c.Bool("system", false)),
		gocode.F("Group", group), gocode.F("DefaultGroup", gocode.Bool(!neverEmpty(group))), gocode.F("Groups", membership(c)),
		gocode.F("Home", home), gocode.F("CreateHome", c.Bool("create_home", true)), gocode.F("Shell", shell), gocode.F("Comment", comment),
	)}}
}

// neverEmpty reports whether a text has a literal part.
func neverEmpty(e gocode.Expr) bool {
	return slices.ContainsFunc(e.Parts(), func(part gocode.Expr) bool { text, _ := part.Text(); return text != "" })
}

// accountID returns uid or gid. The tasks take 0 for any, but only root can have that, and has it already.
func accountID(c *Call, name string) gocode.Expr {
	id := c.Get(name, Int, gocode.Int(0))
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
	items, _ := groups.Items()
	names, constant := groups.Const.([]string)
	odd := func(name string) bool { return name == "" || strings.ContainsAny(name, ", ") }
	if !constant || slices.ContainsFunc(names, odd) || len(slices.Compact(slices.Sorted(slices.Values(names)))) < len(names) {
		c.Declare("groupNames", `// groupNames returns each name in a list whose items may have several, with commas between them.
func groupNames(list []string) []string {
	names := strings.Fields(strings.ReplaceAll(strings.Join(list, " "), ",", " "))
	slices.Sort(names)
	return slices.Compact(names)
}`)
		groups = gocode.Call("groupNames", groups)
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
		fields = append(fields, gocode.F("GID", accountID(c, "gid")), gocode.F("System", c.Bool("system", false)))
	case c.Has("gid") || c.Has("system"): // an absent group must not have them
		return c.Refuse("state is not a constant")
	}
	return Work{Tasks: []gocode.Expr{gocode.Struct("user.Group", fields...)}}
}
