package databases

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func postgresqlPrivs(c *module.Call) (module.Result, error) {
	c.Require("login_db", "roles")
	kind := c.Choice("type", "table", "sequence", "function", "procedure", "type", "schema", "database", "language",
		"tablespace", "group", "foreign_data_wrapper", "foreign_server", "default_privs")
	g := postgresql.Grant{
		Privileges: items(c, "privs"), On: postgresql.Kind(strings.ReplaceAll(kind, "_", " ")), Objects: items(c, "objs"),
		Schema: c.String("schema"), Absent: c.Choice("state", "present", "absent") == "absent", Login: postgresqlLogin(c),
	}
	if g.Login.Password.IsZero() {
		g.Login.Password = sh.NewSecret(c.String("password"))
	}
	if c.Has("grant_option") {
		g.GrantOption = new(c.Bool("grant_option", false))
	}
	var err error
	if g.Roles, err = grantees(c, g.Login, items(c, "roles")); err != nil || g.Roles == nil {
		return nil, err
	}
	if g.Schema == "not-specified" {
		g.Schema = ""
	}
	switch {
	case kind == "default_privs":
		_, err = c.Do(defaultPrivileges(c, g)...)
		return nil, err
	case kind == "group":
		g.On = postgresql.Roles
	case kind == "database" && len(g.Objects) == 0:
		g.Objects = []string{g.Login.Database}
	case slices.Equal(g.Objects, []string{"ALL_IN_SCHEMA"}):
		g.Objects, g.All = nil, true
	case kind == "function" || kind == "procedure":
		for i, signature := range g.Objects {
			g.Objects[i] = strings.ReplaceAll(signature, ":", ",")
		}
	}
	_, err = c.Do(g)
	return nil, err
}

// defaultPrivileges returns a grant for each kind of object. The given privileges replace
// the present ones, and state: absent revokes them all.
func defaultPrivileges(c *module.Call, g postgresql.Grant) (all []tasks.Task) {
	kinds := g.Objects
	if slices.Equal(kinds, []string{"ALL_DEFAULT"}) {
		kinds = []string{"TABLES", "SEQUENCES", "FUNCTIONS", "TYPES"}
	}
	c.Require("objs")
	if g.Absent {
		g.Privileges = nil
	}
	if c.String("schema") == "not-specified" {
		g.Schema = "*"
	}
	g.Future, g.Exact, g.Absent, g.Objects = true, true, false, items(c, "target_roles")
	g.GrantOption = cmp.Or(g.GrantOption, new(false))
	for _, kind := range kinds {
		one := g
		if one.On = postgresql.Kind(strings.TrimSuffix(strings.ToLower(kind), "s")); one.On == postgresql.Schemas {
			one.Schema = ""
		}
		all = append(all, one)
	}
	return all
}

func postgresqlMembership(c *module.Call) (result module.Result, err error) {
	c.Require("groups", "target_roles")
	state := c.Choice("state", "present", "absent")
	g := postgresql.Grant{On: postgresql.Roles, Absent: state == "absent", Login: postgresqlLogin(c)}
	if g.Objects, err = grantees(c, g.Login, items(c, "groups")); err == nil {
		g.Roles, err = grantees(c, g.Login, items(c, "target_roles"))
	}
	if err == nil && g.Roles != nil && g.Objects != nil {
		_, err = c.Do(g)
	}
	return module.Result{"state": state, "groups": g.Objects, "target_roles": g.Roles}, err
}

// grantees resolves the names for the login's own role, and leaves out missing roles with
// fail_on_role: false.
func grantees(c *module.Call, l postgresql.Login, roles []string) ([]string, error) {
	for i, role := range roles {
		switch strings.ToUpper(role) {
		case "SESSION_USER":
			roles[i] = l.User
		case "CURRENT_USER", "CURRENT_ROLE":
			roles[i] = cmp.Or(c.String("session_role"), l.User)
		}
	}
	if len(roles) == 0 {
		c.Invalid("no roles are given")
	}
	if c.Bool("fail_on_role", true) {
		return roles, c.Err()
	}
	found, err := existingRoles(c, l, roles)
	for _, role := range roles {
		if err == nil && !slices.Contains(found, role) {
			c.Warn("the PostgreSQL role " + role + " does not exist, and is left out")
		}
	}
	return found, err
}

func existingRoles(c *module.Call, l postgresql.Login, roles []string) ([]string, error) {
	quoted := make([]string, len(roles))
	var reads []tasks.Resource
	for i, role := range roles {
		quoted[i], reads = pgLiteral(role), append(reads, postgresql.Role{Name: role}.Effects("").Reads...)
	}
	return query{Name: "postgresql roles " + strings.Join(roles, ", "), Reads: reads, Script: l.Script(
		"SELECT r FROM unnest(ARRAY[" + strings.Join(quoted, ", ") + "]) r WHERE upper(r) = 'PUBLIC' OR r IN (SELECT rolname FROM pg_roles) ORDER BY r",
	)}.lines(c)
}
