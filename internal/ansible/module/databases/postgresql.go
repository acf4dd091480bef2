package databases

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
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
	l.Port, l.Defaults = *cmp.Or(optionalInt(c, "login_port"), new(0)), map[string]string{"PGPORT": "5432", "PGUSER": "postgres"}
	if c.String("login_user") == "" {
		l.Parameters["user"] = ""
	}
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

// lenient is a PostgreSQL task that ignores what it cannot correct, as in Ansible. It only warns of a
// privilege that stays on a column, since Ansible would revoke that.
type lenient struct {
	original `definition:"instead"`
}

func (l lenient) Plan(got string) (tasks.Change, error) {
	c, err := l.original.Plan(got)
	g, isGrant := l.original.(postgresql.Grant)
	if !isGrant || g.Future {
		c.Warning = ""
	}
	if errors.As(err, new(interface{ Obstacle() })) {
		return c, nil
	}
	return c, err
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

// history has the statements that Ansible would report for what a call has changed.
type history []string

func (h *history) add(happened bool, words ...string) {
	if happened {
		*h = append(*h, strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), " "))
	}
}

// addComment takes the outcomes of all tasks, of which a comment is the second.
func (h *history) addComment(c *module.Call, outcomes []module.Outcome, kind, name string) {
	h.add(c.Has("comment") && outcomes[1].Changed, "COMMENT ON", kind, pgIdentifier(name), "IS", pgText(c.String("comment")))
}

// in stores the history in a result, unless an error leaves it unknown.
func (h history) in(result module.Result, key string, err error) (module.Result, error) {
	if err == nil {
		result[key] = append([]string{}, h...)
	}
	return result, err
}

// clause returns a keyword with its value, or "" if that is empty.
func clause(keyword, value string, quote func(string) string) string {
	if value == "" {
		return ""
	}
	return keyword + " " + quote(value)
}

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func postgresqlDB(c *module.Call) (module.Result, error) {
	c.Require("name")
	state := c.Choice("state", "present", "absent", "dump", "restore", "rename")
	d := postgresql.Database{
		Name: c.String("name"), Owner: c.String("owner"), Template: c.String("template"), Tablespace: c.String("tablespace"),
		Encoding: c.String("encoding"), Collate: c.String("lc_collate"), CType: c.String("lc_ctype"),
		ConnectionLimit: optionalInt(c, "conn_limit"), Force: c.Bool("force", false),
		Absent: state == "absent", Login: postgresqlLogin(c),
	}
	var h history
	result, name := module.Result{"db": d.Name}, pgIdentifier(d.Name)
	switch state {
	case "dump", "restore":
		d.Login.Database = d.Name
		return postgresqlTransfer(c, d.Login, state)
	case "rename":
		s := renaming(c, d)
		o, err := do(c, s)
		h.add(o.Changed, s.SQL)
		return h.in(result, "executed_commands", err)
	case "absent":
		o, err := do(c, d)
		h.add(o.Changed, "DROP DATABASE", name, when(d.Force, "WITH (FORCE)"))
		return h.in(result, "executed_commands", err)
	}
	owner, tablespace := clause("OWNER", d.Owner, pgIdentifier), clause("TABLESPACE", d.Tablespace, pgIdentifier)
	limit, template := clause("CONNECTION LIMIT", c.String("conn_limit"), strings.TrimSpace), clause("TEMPLATE", d.Template, pgIdentifier)
	if d.Template == "" && d.Encoding+d.Collate+d.CType != "" { // the task would take template0
		d.Template = "template1"
	}
	const description = "shobj_description(oid, 'pg_database') FROM pg_database WHERE datname"
	outcomes, err := doEach(c, append([]tasks.Task{lenient{d}}, comment(c, d.Login, "database", d.Name, description)...)...)
	o := outcomes[0]
	h.add(changes(o, "database"), "CREATE DATABASE", name, owner, template, clause("ENCODING", d.Encoding, pgText),
		clause("LC_COLLATE", d.Collate, pgText), clause("LC_CTYPE", d.CType, pgText), tablespace, limit)
	h.add(changes(o, "owner"), "ALTER DATABASE", name, "OWNER TO", pgIdentifier(d.Owner))
	h.add(changes(o, "connection limit"), "ALTER DATABASE", name, limit)
	h.add(changes(o, "tablespace"), "ALTER DATABASE", name, "SET", tablespace)
	h.addComment(c, outcomes, "DATABASE", d.Name)
	return h.in(result, "executed_commands", err)
}

// renaming returns the task for state: rename, which fails if both names exist, or neither.
func renaming(c *module.Call, d postgresql.Database) postgresql.Statement {
	target := c.String("target")
	if target == "" || target == d.Name || d.Name == cmp.Or(d.Login.Database, "postgres") {
		c.Invalid("state: rename needs a target, and a name other than that and maintenance_db")
	}
	const exists = "EXISTS (SELECT FROM pg_database WHERE datname = "
	return postgresql.Statement{
		Name: "renaming of " + d.Name + " to " + target, Login: d.Login,
		SQL:    "ALTER DATABASE " + pgIdentifier(d.Name) + " RENAME TO " + pgIdentifier(target),
		Unless: "NOT " + exists + pgLiteral(d.Name) + ") AND " + exists + pgLiteral(target) + ")",
	}
}

func postgresqlUser(c *module.Call) (module.Result, error) {
	c.Require("name")
	c.Bool("encrypted", true) // the server stores no other passwords
	r := postgresql.Role{
		Name: c.String("name"), Password: sh.NewSecret(c.String("password")), KeepPassword: c.Bool("no_password_changes", false),
		Attributes: items(c, "role_attr_flags"), ConnectionLimit: optionalInt(c, "conn_limit"), Expires: c.String("expires"),
		Absent: c.Choice("state", "present", "absent") == "absent", Login: postgresqlLogin(c), ResetPassword: true,
	}
	if r.Absent {
		return removeRole(c, r)
	}
	const description = "shobj_description(oid, 'pg_authid') FROM pg_roles WHERE rolname"
	all := append([]tasks.Task{r}, comment(c, r.Login, "role", r.Name, description)...)
	if r.KeepPassword {
		all[0] = settledRole{r}
	}
	clears := c.Has("password") && r.Password.IsZero() && !r.KeepPassword
	if clears {
		all = append(all, noPassword{r.Name, r.Login})
	}
	cleared := len(all) - 1
	if groups := items(c, "groups"); len(groups) > 0 {
		all = append(all, postgresql.Grant{Roles: []string{r.Name}, On: postgresql.Roles, Objects: groups, Login: r.Login})
	}
	outcomes, err := doEach(c, append(all, userPrivileges(c, r)...)...)

	const password = "WITH ENCRYPTED PASSWORD %(password)s" // Ansible reports its placeholders
	var h history
	o, name, flags := outcomes[0], pgIdentifier(r.Name), strings.ToUpper(strings.Join(r.Attributes, " "))
	limit := clause("CONNECTION LIMIT", c.String("conn_limit"), strings.TrimSpace)
	rest := strings.TrimSpace(when(r.Expires != "", "VALID UNTIL %(expires)s ") + limit)
	switch {
	case changes(o, "role"):
		h.add(true, "CREATE USER", name, when(!r.Password.IsZero(), password), rest)
		h[0] += " " + flags
	case changes(o, "password") || changes(o, "password encryption"):
		h.add(true, "ALTER USER", name, password+" "+flags, rest)
	case clears && outcomes[cleared].Changed:
		h.add(true, "ALTER USER", name, "WITH PASSWORD NULL "+flags, rest)
	default:
		h.add(o.Changed, "ALTER USER", name, clause("WITH", flags, strings.TrimSpace), when(!r.KeepPassword, rest))
	}
	h.addComment(c, outcomes, "ROLE", r.Name)
	return h.in(module.Result{"user": r.Name}, "queries", err)
}

func removeRole(c *module.Call, r postgresql.Role) (module.Result, error) {
	var h history
	result, revoke, strict := module.Result{"user": r.Name}, userPrivileges(c, r), c.Bool("fail_on_user", true)
	if len(revoke) > 0 {
		if found, err := existingRoles(c, r.Login, []string{r.Name}); err != nil || found == nil {
			return h.in(result, "queries", err)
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
	o, err := do(c, append(revoke, drop)...)
	if o.Changed || err == nil && !strict {
		result["user_removed"] = o.Changed
	}
	h.add(o.Changed, "DROP USER", pgIdentifier(r.Name))
	return h.in(result, "queries", err)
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
		grants = append(grants, lenient{g})
	}
	return grants
}

func postgresqlExt(c *module.Call) (module.Result, error) {
	c.Require("name", "login_db")
	name, version := c.String("name"), cmp.Or(c.String("version"), "latest")
	s := postgresql.Statement{Name: "extension " + name, Login: postgresqlLogin(c)}
	installed, cascade := "SELECT FROM pg_extension WHERE extname = "+pgLiteral(name), when(c.Bool("cascade", false), " CASCADE")
	pinned, extension := when(version != "latest", version), "EXTENSION "+pgIdentifier(name)
	options := when(c.String("schema") != "", " WITH SCHEMA "+pgIdentifier(c.String("schema"))) +
		when(pinned != "", " VERSION "+safeText(pinned))
	update := "ALTER " + extension + " UPDATE" + when(pinned != "", " TO "+safeText(pinned))
	absent := c.Choice("state", "present", "absent") == "absent"
	switch {
	case absent:
		s.SQL, s.Unless = "DROP "+extension+cascade, "NOT "
	case pinned != "":
		installed += " AND extversion = " + pgLiteral(pinned)
	case c.Has("version"):
		installed += " AND extversion = (SELECT default_version FROM pg_available_extensions WHERE name = extname)"
	}
	s.SQL = cmp.Or(s.SQL, "CREATE EXTENSION IF NOT EXISTS "+pgIdentifier(name)+options+cascade+";\n"+update)
	s.Unless += "EXISTS (" + installed + ")"
	versions := query{
		Name: "versions of the postgresql extension " + name, Client: "psql", Reads: s.Effects("").Reads,
		Script: s.Login.Script("SELECT (SELECT extversion FROM pg_extension WHERE extname = " + pgLiteral(name) + "), " +
			"(SELECT default_version FROM pg_available_extensions WHERE name = " + pgLiteral(name) + ")"),
	}
	outcomes, err := doEach(c, versions, s)
	result := module.Result{"ext": name, "db": s.Login.Database}
	if err != nil {
		return result, err
	}
	var h history
	was, usual, _ := strings.Cut(strings.TrimSpace(outcomes[0].Stdout), "|")
	result["prev_version"], result["version"] = was, cmp.Or(pinned, usual)
	switch {
	case !outcomes[1].Changed:
		result["version"] = was
	case absent:
		result["version"], h = "", history{s.SQL}
	case was == "":
		h = history{"CREATE " + extension + options + cascade}
	default:
		h = history{update}
	}
	return h.in(result, "queries", nil)
}

func postgresqlSchema(c *module.Call) (module.Result, error) {
	c.Require("name")
	name, owner, l := c.String("name"), c.String("owner"), postgresqlLogin(c)
	schema, found := pgIdentifier(name), "SELECT FROM pg_namespace WHERE nspname = "+pgLiteral(name)
	all := []postgresql.Statement{{
		Name: "schema " + name, Login: l, Unless: "EXISTS (" + found + ")",
		SQL: "CREATE SCHEMA " + schema + when(owner != "", " AUTHORIZATION "+pgIdentifier(owner)),
	}}
	if c.Choice("state", "present", "absent") == "absent" {
		all[0].SQL, all[0].Unless = "DROP SCHEMA "+schema+when(c.Bool("cascade_drop", false), " CASCADE"), "NOT "+all[0].Unless
	} else if owner != "" {
		all = append(all, postgresql.Statement{
			Name: "owner of the schema " + name, Login: l, SQL: "ALTER SCHEMA " + schema + " OWNER TO " + pgIdentifier(owner),
			Unless: "NOT EXISTS (" + found + " AND pg_get_userbyid(nspowner) <> " + pgLiteral(owner) + ")",
		})
	}
	var h history
	var waits error
	for _, s := range all {
		o, err := do(c, s)
		if pkgcall.Failed(err) {
			return module.Result{"schema": name}, err
		}
		waits = cmp.Or(waits, err)
		if o.Changed { // a new schema has its owner
			h.add(true, s.SQL)
			break
		}
	}
	return h.in(module.Result{"schema": name}, "queries", waits)
}
