package databases

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func postgresqlLogin(c *module.Call) postgresql.Login {
	l := postgresql.Login{
		Host: c.String("login_host"), Database: cmp.Or(c.String("login_db"), c.String("maintenance_db")),
		User: cmp.Or(c.String("login_user"), "postgres"), Password: sh.NewSecret(c.String("login_password")),
		Parameters: map[string]string{
			"sslmode":     c.Choice("ssl_mode", "", "prefer", "allow", "disable", "require", "verify-ca", "verify-full"),
			"sslrootcert": c.String("ca_cert"), "sslcert": c.String("ssl_cert"), "sslkey": c.String("ssl_key"),
		},
	}
	l.Port = *cmp.Or(optionalInt(c, "login_port"), new(5432))
	if socket := c.String("login_unix_socket"); socket != "" && (l.Host == "" || l.Host == "localhost") {
		l.Host = socket
	}
	if extra := c.Dict("connect_params"); extra != nil {
		for name, value := range extra.All {
			l.Parameters[fmt.Sprint(name)] = fmt.Sprint(value)
		}
	}
	if role := c.String("session_role"); role != "" {
		l.Parameters["options"] += " -c role=" + strings.NewReplacer(`\`, `\\`, " ", `\ `).Replace(role)
	}
	c.Bool("trust_input", true) // all input is quoted
	return l
}

func pgIdentifier(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

func pgLiteral(text string) string {
	return "E'" + strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace(text) + "'"
}

// comment returns the task that sets the comment on a database or a role, if there is one.
func comment(c *module.Call, l postgresql.Login, kind, name, description string) []tasks.Task {
	if !c.Has("comment") {
		return nil
	}
	text := pgLiteral(c.String("comment"))
	return []tasks.Task{postgresql.Statement{
		Name: "comment on " + kind + " " + name, Login: l,
		SQL:    "COMMENT ON " + kind + " " + pgIdentifier(name) + " IS " + text,
		Unless: "coalesce((SELECT " + description + " = " + pgLiteral(name) + "), '') = " + text,
	}}
}

func postgresqlDB(c *module.Call) (module.Result, error) {
	c.Require("name")
	state := c.Choice("state", "present", "absent", "dump", "restore")
	d := postgresql.Database{
		Name: c.String("name"), Owner: c.String("owner"), Template: c.String("template"), Tablespace: c.String("tablespace"),
		Encoding: c.String("encoding"), Collate: c.String("lc_collate"), CType: c.String("lc_ctype"),
		ConnectionLimit: optionalInt(c, "conn_limit"), Force: c.Bool("force", false),
		Absent: state == "absent", Login: postgresqlLogin(c),
	}
	all := []tasks.Task{d}
	switch state {
	case "dump", "restore":
		d.Login.Database = d.Name
		all[0] = postgresqlTransfer(c, d.Login, state)
	case "present":
		all = append(all, comment(c, d.Login, "database", d.Name, "shobj_description(oid, 'pg_database') FROM pg_database WHERE datname")...)
	}
	o, err := c.Do(all...)
	warnOfErrors(c, o, "set target_opts: --set ON_ERROR_STOP=1 to stop at the first error")
	return module.Result{"db": d.Name}, err
}

func postgresqlUser(c *module.Call) (module.Result, error) {
	c.Require("name")
	c.Bool("encrypted", true) // the server stores no other passwords
	r := postgresql.Role{
		Name: c.String("name"), Password: sh.NewSecret(c.String("password")), KeepPassword: c.Bool("no_password_changes", false),
		Attributes: items(c, "role_attr_flags"), ConnectionLimit: optionalInt(c, "conn_limit"), Expires: c.String("expires"),
		Absent: c.Choice("state", "present", "absent") == "absent", Login: postgresqlLogin(c),
	}
	result, name := module.Result{"user": r.Name}, pgLiteral(r.Name)
	if r.Absent {
		return result, removeRole(c, r, result)
	}
	all := append([]tasks.Task{r}, comment(c, r.Login, "role", r.Name, "shobj_description(oid, 'pg_authid') FROM pg_roles WHERE rolname")...)
	if c.Has("password") && r.Password.IsZero() && !r.KeepPassword {
		all = append(all, postgresql.Statement{
			Name: "role " + r.Name + " without a password", Login: r.Login,
			SQL:    "ALTER ROLE " + pgIdentifier(r.Name) + " PASSWORD NULL",
			Unless: "NOT EXISTS (SELECT FROM pg_authid WHERE rolpassword IS NOT NULL AND rolname = " + name + ")",
		})
	}
	if groups := items(c, "groups"); len(groups) > 0 {
		all = append(all, postgresql.Grant{Roles: []string{r.Name}, On: postgresql.Roles, Objects: groups, Login: r.Login})
	}
	_, err := c.Do(append(all, userPrivileges(c, r)...)...)
	return result, err
}

func removeRole(c *module.Call, r postgresql.Role, result module.Result) error {
	revoke, strict := userPrivileges(c, r), c.Bool("fail_on_user", true)
	if len(revoke) > 0 {
		if found, err := existingRoles(c, r.Login, []string{r.Name}); err != nil || found == nil {
			return err
		}
	}
	var drop tasks.Task = r
	if !strict {
		drop = postgresql.Statement{
			Name: "removal of the unused role " + r.Name, Login: r.Login, SQL: "DROP ROLE " + pgIdentifier(r.Name),
			Unless: "NOT EXISTS (SELECT FROM pg_roles r WHERE rolname = " + pgLiteral(r.Name) +
				" AND NOT EXISTS (SELECT FROM pg_shdepend WHERE refclassid = 'pg_authid'::regclass AND refobjid = r.oid))",
		}
	}
	o, err := c.Do(append(revoke, drop)...)
	if o.Changed {
		result["user_removed"] = true
	}
	return err
}

// userPrivileges translates priv, as in "CONNECT/orders:SELECT,INSERT".
func userPrivileges(c *module.Call, r postgresql.Role) (grants []tasks.Task) {
	if c.String("priv") == "" {
		return nil
	}
	if r.Login.Database == "" {
		c.Invalid("priv needs the argument db")
	}
	for part := range strings.SplitSeq(c.String("priv"), "/") {
		g := postgresql.Grant{Roles: []string{r.Name}, Absent: r.Absent, Login: r.Login}
		if table, privileges, ok := strings.Cut(part, ":"); !ok {
			g.On, g.Objects, g.Privileges = postgresql.Databases, []string{r.Login.Database}, params(part)
		} else if schema, name, ok := strings.Cut(table, "."); ok {
			g.Schema, g.Objects, g.Privileges = schema, []string{name}, params(privileges)
		} else {
			g.Objects, g.Privileges = []string{table}, params(privileges)
		}
		grants = append(grants, g)
	}
	return grants
}

func postgresqlExt(c *module.Call) (module.Result, error) {
	c.Require("name", "login_db")
	name, version := c.String("name"), cmp.Or(c.String("version"), "latest")
	s := postgresql.Statement{Name: "extension " + name, Login: postgresqlLogin(c)}
	installed, cascade := "SELECT FROM pg_extension WHERE extname = "+pgLiteral(name), ""
	if c.Bool("cascade", false) {
		cascade = " CASCADE"
	}
	if c.Choice("state", "present", "absent") == "absent" {
		s.SQL, s.Unless = "DROP EXTENSION "+pgIdentifier(name)+cascade, "NOT EXISTS ("+installed+")"
	} else {
		create, update := "CREATE EXTENSION IF NOT EXISTS "+pgIdentifier(name), "ALTER EXTENSION "+pgIdentifier(name)+" UPDATE"
		if schema := c.String("schema"); schema != "" {
			create += " SCHEMA " + pgIdentifier(schema)
		}
		switch {
		case version != "latest":
			create, update = create+" VERSION "+pgLiteral(version), update+" TO "+pgLiteral(version)
			installed += " AND extversion = " + pgLiteral(version)
		case c.Has("version"):
			installed += " AND extversion = (SELECT default_version FROM pg_available_extensions WHERE name = extname)"
		}
		s.SQL, s.Unless = create+cascade+";\n"+update, "EXISTS ("+installed+")"
	}
	_, err := c.Do(s)
	return module.Result{"ext": name, "db": s.Login.Database}, err
}

func postgresqlSchema(c *module.Call) (module.Result, error) {
	c.Require("name")
	name := c.String("name")
	s := postgresql.Statement{Name: "schema " + name, Login: postgresqlLogin(c)}
	schema, found := pgIdentifier(name), "SELECT FROM pg_namespace WHERE nspname = "+pgLiteral(name)
	switch owner := c.String("owner"); {
	case c.Choice("state", "present", "absent") == "absent":
		if s.SQL, s.Unless = "DROP SCHEMA "+schema, "NOT EXISTS ("+found+")"; c.Bool("cascade_drop", false) {
			s.SQL += " CASCADE"
		}
	case owner == "":
		s.SQL, s.Unless = "CREATE SCHEMA "+schema, "EXISTS ("+found+")"
	default:
		s.SQL = "BEGIN; CREATE SCHEMA IF NOT EXISTS " + schema + "; ALTER SCHEMA " + schema + " OWNER TO " + pgIdentifier(owner) + "; COMMIT"
		s.Unless = "EXISTS (" + found + " AND pg_get_userbyid(nspowner) = " + pgLiteral(owner) + ")"
	}
	_, err := c.Do(s)
	return module.Result{"schema": name}, err
}
