package databases

import (
	"cmp"
	"encoding/json"
	"fmt"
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
	g.Roles, err = grantees(c, g.Login, items(c, "roles"))
	if err != nil || g.Roles == nil {
		return history{}.in(module.Result{}, "queries", err)
	}
	if g.Schema == "not-specified" {
		g.Schema = ""
	}
	var all []postgresql.Grant
	switch {
	case kind == "default_privs":
		all = defaultPrivileges(c, g)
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
	if all == nil {
		all = append(all, g)
	}
	var work []tasks.Task
	var sql []string
	for _, g := range all {
		work, sql = append(work, lenient{g}), append(sql, spell(g)...)
	}
	_, err = do(c, work...)
	return history{strings.Join(sql, "\n")}.in(module.Result{}, "queries", err)
}

// spell returns the statements that Ansible runs for a grant, whether it is needed or not.
func spell(g postgresql.Grant) (sql []string) {
	join := func(names []string, prefix string) string {
		quoted := make([]string, len(names))
		for i, name := range names {
			base, arguments, routine := strings.Cut(name, "(")
			quoted[i] = prefix + pgIdentifier(base) + when(routine, "("+arguments)
		}
		return strings.Join(quoted, ",")
	}
	roles := strings.NewReplacer(`"public"`, "PUBLIC", `"PUBLIC"`, "PUBLIC").Replace(join(g.Roles, ""))
	privileges, option := strings.ToUpper(strings.Join(g.Privileges, ",")), "GRANT OPTION"
	schema, kinds := pgIdentifier(cmp.Or(g.Schema, "public")), strings.ToUpper(string(g.On))+"S"
	inSchema := slices.Contains([]postgresql.Kind{
		postgresql.Tables, postgresql.Sequences, postgresql.Functions, postgresql.Procedures, postgresql.Types,
	}, g.On)
	prefix, what := "", privileges+" ON "+string(g.On)+" "+join(g.Objects, when(inSchema, schema+"."))
	switch {
	case g.Future:
		prefix = "ALTER DEFAULT PRIVILEGES " + when(len(g.Objects) > 0, "FOR ROLE "+join(g.Objects, "")+" ") +
			when(inSchema && g.Schema != "*", "IN SCHEMA "+schema+" ")
		sql, what = []string{prefix + "REVOKE ALL ON " + kinds + " FROM " + roles + ";"}, privileges+" ON "+kinds
		if privileges == "" {
			return sql
		}
	case g.All:
		what = privileges + " ON ALL " + kinds + " IN SCHEMA " + schema
	case g.On == postgresql.Roles:
		what, option = join(g.Objects, ""), "ADMIN OPTION"
	}
	if g.Absent {
		return []string{"REVOKE " + what + " FROM " + roles + ";"}
	}
	grantable := g.GrantOption != nil && *g.GrantOption
	sql = append(sql, prefix+"GRANT "+what+" TO "+roles+when(grantable, " WITH "+option)+";")
	if g.GrantOption != nil && !grantable && !g.Future {
		sql = append(sql, "REVOKE "+option+" FOR "+what+" FROM "+roles+";")
	}
	return sql
}

// defaultPrivileges returns a grant for each kind of object. The given privileges replace
// the present ones, and state: absent revokes them all, on every kind but schemas.
func defaultPrivileges(c *module.Call, g postgresql.Grant) (all []postgresql.Grant) {
	kinds := g.Objects
	if g.Absent && slices.ContainsFunc(kinds, func(kind string) bool { return strings.EqualFold(kind, "schemas") }) {
		c.Unsupported("hrun cannot revoke default privileges on schemas as Ansible does")
	}
	if g.Absent || slices.Equal(kinds, []string{"ALL_DEFAULT"}) {
		kinds = []string{"TABLES", "FUNCTIONS", "SEQUENCES", "TYPES"}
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
		one.On = postgresql.Kind(strings.TrimSuffix(strings.ToLower(kind), "s"))
		if one.On == postgresql.Schemas {
			one.Schema = ""
		}
		all = append(all, one)
	}
	return all
}

func postgresqlMembership(c *module.Call) (module.Result, error) {
	c.Require("groups", "target_roles")
	state, l := c.Choice("state", "present", "absent", "exact"), postgresqlLogin(c)
	var groups, members []string
	var err error
	if given := items(c, "groups"); len(given) > 0 {
		groups, err = grantees(c, l, given)
	}
	if err == nil {
		members, err = grantees(c, l, items(c, "target_roles"))
	}
	if err != nil {
		return nil, err
	}
	result := module.Result{"state": state, "groups": append([]string{}, groups...), "target_roles": append([]string{}, members...)}
	grant := postgresql.Grant{On: postgresql.Roles, Objects: groups, Roles: members, Absent: state == "absent", Login: l}
	all := []tasks.Task{memberships(l, members)}
	if len(groups) > 0 && len(members) > 0 {
		all = append(all, lenient{grant})
	}
	outcomes, err := doEach(c, all...)
	if err != nil {
		return result, err
	}
	var had map[string][]string // by member
	if err := json.Unmarshal([]byte(outcomes[0].Stdout), &had); err != nil {
		return result, fmt.Errorf("reading the memberships: %w", err)
	}
	var h history
	granted, revoked := map[string][]string{}, map[string][]string{}
	note := func(into map[string][]string, verb, preposition, group, member string) {
		into[group] = append(into[group], member)
		h.add(true, verb, pgIdentifier(group), preposition, pgIdentifier(member))
	}
	var surplus []tasks.Task
	for _, member := range members {
		for _, group := range had[member] {
			if state == "exact" && !slices.Contains(groups, group) {
				note(revoked, "REVOKE", "FROM", group, member)
				surplus = append(surplus, lenient{postgresql.Grant{
					On: postgresql.Roles, Objects: []string{group}, Roles: []string{member}, Absent: true, Login: l,
				}})
			}
		}
	}
	for _, group := range groups {
		if state != "exact" {
			granted[group], revoked[group] = []string{}, []string{}
		}
		for _, member := range members {
			if was := slices.Contains(had[member], group); was && grant.Absent {
				note(revoked, "REVOKE", "FROM", group, member)
			} else if !was && !grant.Absent {
				note(granted, "GRANT", "TO", group, member)
			}
		}
	}
	if state != "absent" {
		result["granted"] = granted
	}
	if state != "present" {
		result["revoked"] = revoked
	}
	_, err = do(c, surplus...)
	return h.in(result, "queries", err)
}

// memberships returns the query for the groups of each role, as JSON.
func memberships(l postgresql.Login, members []string) query {
	return query{
		Name: "postgresql memberships of " + strings.Join(members, ", "), Client: "psql",
		Reads: postgresql.Grant{Roles: members}.Effects("").Reads,
		Script: l.Script(`SELECT coalesce(json_object_agg(rolname,
  ARRAY(SELECT DISTINCT pg_get_userbyid(roleid) FROM pg_auth_members WHERE member = r.oid ORDER BY 1)), '{}')
FROM pg_roles r WHERE rolname = ANY (` + pgArray(members) + ")"),
	}
}

func pgArray(texts []string) string {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = pgLiteral(text)
	}
	return "ARRAY[" + strings.Join(quoted, ", ") + "]::text[]"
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
	var reads []tasks.Resource
	for _, role := range roles {
		reads = append(reads, postgresql.Role{Name: role}.Effects("").Reads...)
	}
	return query{Name: "postgresql roles " + strings.Join(roles, ", "), Client: "psql", Reads: reads, Script: l.Script(
		"SELECT r FROM unnest(" + pgArray(roles) + ") WITH ORDINALITY u(r, n)\n" +
			"WHERE upper(r) = 'PUBLIC' OR r IN (SELECT rolname FROM pg_roles) ORDER BY n",
	)}.lines(c)
}
