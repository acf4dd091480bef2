package databases

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// settledRole is a role with no_password_changes. Once it exists, Ansible changes only its attributes.
type settledRole struct{ original }

func (r settledRole) Plan(got string) (tasks.Change, error) {
	c, err := r.original.Plan(got)
	c.Steps = slices.DeleteFunc(c.Steps, func(s tasks.Step) bool { return s.Field == "expires" || s.Field == "connection limit" })
	return c, err
}

// noPassword is the task that removes a role's password. It does so in every run if the login may not
// see whether there is one.
type noPassword struct {
	Name  string
	Login postgresql.Login
}

func (n noPassword) String() string { return "postgresql role " + n.Name + " without a password" }

func (n noPassword) Secrets() []sh.Secret { return []sh.Secret{n.Login.Password} }

func (n noPassword) Effects(got string) effect.Effects {
	return postgresql.Role{Name: n.Name}.Effects(got)
}

func (n noPassword) query() query {
	return query{Client: "psql", Script: n.Login.Script(
		"SELECT CASE WHEN has_table_privilege('pg_authid', 'SELECT') THEN 'pg_authid' ELSE 'pg_roles' END AS catalog \\gset\n" +
			"SELECT :'catalog' FROM :catalog WHERE rolpassword IS NOT NULL AND rolname = " + pgLiteral(n.Name))}
}

// Probe prints the catalog that has a password for the role. That of pg_roles is a placeholder.
func (n noPassword) Probe() sh.Script { return n.query().Probe() }

func (n noPassword) Sample() (before, after string) { return n.query().Sample() }

func (n noPassword) Plan(got string) (c tasks.Change, err error) {
	found, err := n.query().Plan(got)
	if err == nil && found.Output != "" {
		c.Differ("password", "present", "absent", n.Login.Script("ALTER ROLE "+pgIdentifier(n.Name)+" PASSWORD NULL"))
		c.Always = found.Output == "pg_roles\n"
	}
	return c, err
}
