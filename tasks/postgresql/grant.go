package postgresql

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Grant gives roles privileges on objects, or takes them away. Only what is granted directly
// counts: even with Absent or Exact, a role keeps what it may do as a member of another role,
// through PUBLIC, or as an owner or superuser. A missing role or object is an error, also with
// Absent, where it may be a misspelling. All changes are one transaction.
//
// Only its grantor can revoke a privilege, and a superuser acts as the object's owner. It is an
// error if a privilege or grant option that has to go was granted by another role.
//
// Revoking a privilege that a role has on a table also revokes it on the columns. If the role
// has it only on columns, it stays, with a warning.
type Grant struct {
	Roles      []string // PUBLIC means everyone
	Privileges []string // such as SELECT, or ALL; none if On is Roles

	On      Kind     // empty means Tables
	Objects []string // names; a function's is followed by its argument types, as in "add(int, int)"
	All     bool     // instead of Objects: all tables, sequences, functions or procedures in Schema

	// Future sets the default privileges on objects that are yet to be created. Objects then
	// lists the roles that create them; none means the role of the login. The defaults of a
	// schema add to the global ones, which Schema "*" sets, and which let PUBLIC execute functions
	// and use types at first. Revoking in one leaves the other alone, and warns if that still
	// gives the privilege.
	Future bool

	Schema   string // of the objects; empty means public; with Future, "*" means any
	Database string // that has the objects; empty means that of the login

	GrantOption *bool // whether the roles may pass the privileges on; nil leaves that alone
	Exact       bool  // revoke the roles' other privileges on the objects
	Absent      bool  // revoke Privileges

	Login Login
}

var (
	_ tasks.Task      = Grant{}
	_ tasks.Sampler   = Grant{}
	_ tasks.Secretive = Grant{}
)

type grantState struct {
	Objects []object
	Roles   []string // those that exist
	All     []string // what ALL means on this server
	Schema  bool     // it exists
}

type object struct {
	Given, SQL string // its name in the task, and in statements
	Held       []entry
	Kept       []keptEntry `json:",omitempty"`
}

type entry struct {
	Role, Privilege string
	Option          bool
}

func (g Grant) kind() Kind     { return cmp.Or(g.On, Tables) }
func (g Grant) schema() string { return cmp.Or(g.Schema, "public") }

func (g Grant) everywhere() bool { return g.Future && (g.Schema == "*" || g.On == Schemas) }

// privileges returns the privileges as the server spells them.
func (g Grant) privileges(all []string) (names []string) {
	if g.On == Roles {
		return []string{member}
	}
	for _, p := range g.Privileges {
		p = strings.ToUpper(p)
		switch p {
		case "ALL", "ALL PRIVILEGES":
			names = append(names, all...)
		case "TEMP":
			names = append(names, "TEMPORARY")
		default:
			names = append(names, p)
		}
	}
	return names
}

// Validate checks that the fields fit together, and that the objects can have the privileges.
func (g Grant) Validate() error {
	c := g.kind().catalog()
	routines := c.table == "pg_proc"
	switch {
	case c.table == "":
		return fmt.Errorf("%q is not a kind of object", g.On)
	case len(g.Roles) == 0:
		return errors.New("a grant needs roles")
	case g.On == Roles && len(g.Privileges) > 0:
		return errors.New("a membership has no privileges")
	case g.On != Roles && len(g.Privileges) == 0 && !g.Exact:
		return errors.New("a grant needs privileges")
	case g.Exact && g.Absent:
		return errors.New("a grant cannot be both exact and absent")
	case g.Future && (c.future == "" || g.All):
		return errors.New("default privileges are for tables, sequences, functions, types or schemas, and exclude All")
	case g.All && (len(g.Objects) > 0 || c.table != "pg_class" && !routines):
		return errors.New("all objects in a schema can be tables, sequences, functions or procedures, and cannot be named")
	case !g.All && !g.Future && len(g.Objects) == 0:
		return errors.New("a grant needs objects")
	case g.Schema != "" && !c.inSchema:
		return fmt.Errorf("a %s is not in a schema", g.kind())
	}
	for _, p := range g.privileges(nil) {
		if g.On != Roles && !slices.Contains(strings.Fields(c.privileges), p) {
			return fmt.Errorf("%q is not a privilege on a %s; use ALL or %s", p, g.kind(), strings.ReplaceAll(c.privileges, " ", ", "))
		}
	}
	for _, name := range g.Objects {
		if routines && !g.Future && !strings.HasSuffix(name, ")") {
			return fmt.Errorf("the %s %s needs its argument types, as in %[2]s(int, text)", g.On, name)
		}
	}
	for _, role := range g.Roles {
		if err := checkName("role", role); err != nil {
			return err
		}
	}
	return g.Login.validate()
}

func (g Grant) String() string {
	what := strings.TrimSpace(string(g.kind()) + " " + strings.Join(g.Objects, ", "))
	switch {
	case g.All:
		what = "all " + what + "s"
	case g.Future:
		what = strings.TrimSuffix("future "+string(g.kind())+"s of "+strings.Join(g.Objects, ", "), " of ")
	}
	if g.On != Roles {
		what = strings.TrimSpace(strings.Join(g.Privileges, ", ") + " on " + what)
	}
	if where := strings.Trim(cmp.Or(g.Database, g.Login.Database)+"."+g.Schema, "."); where != "" {
		what += " in " + where
	}
	return "postgresql grant " + what + " to " + strings.Join(g.Roles, ", ") + g.Login.server()
}

// Secrets returns the password of the login.
func (g Grant) Secrets() []sh.Secret { return []sh.Secret{g.Login.Password} }

// Probe prints the objects, who has which privileges on them, and any that revoking would miss.
func (g Grant) Probe() sh.Script {
	return g.Login.in(g.Database).probe(`json_build_object(
'objects', (SELECT json_agg(to_jsonb(o) - CASE WHEN kept IS NULL THEN 'kept' ELSE '' END ORDER BY sql, given) FROM (` + g.objects() + `) o),
'roles', (SELECT json_agg(rolname ORDER BY rolname) FROM pg_roles WHERE rolname = ANY (` + array(g.Roles) + `)),
'all', (SELECT json_agg(privilege_type) FROM aclexplode(acldefault('` + cmp.Or(g.kind().catalog().code, "r") + `', 10)) WHERE grantee = 10),
'schema', EXISTS (SELECT FROM pg_namespace WHERE nspname = ` + literal(g.schema()) + `))`)
}

func grantee(role string) string {
	if strings.EqualFold(role, "public") {
		return "PUBLIC"
	}
	return role
}

// Plan has one step, whose values have a line for each object and role that differs.
func (g Grant) Plan(got string) (c tasks.Change, err error) {
	if err := g.Validate(); err != nil {
		return c, err
	}
	s, err := decode[grantState](got)
	if err == nil {
		err = g.missing(s)
	}
	if err != nil {
		return c, err
	}
	c.Warning, err = g.review(s)
	var was, want, sql []string
	for _, o := range s.Objects {
		for _, role := range g.Roles {
			role = grantee(role)
			has := map[string]bool{} // with the grant option or without
			for _, e := range o.revocable() {
				if e.Role == role {
					has[e.Privilege] = has[e.Privilege] || e.Option
				}
			}
			wants := g.desired(has, s.All)
			if !maps.Equal(has, wants) {
				label := role + " on " + o.SQL + ": "
				if g.Future {
					label = role + " on those of " + o.SQL + ": "
				}
				was, want = append(was, label+describe(has)), append(want, label+describe(wants))
				sql = append(sql, g.statements(o, role, has, wants)...)
			}
		}
	}
	c.Differ("privileges", strings.Join(was, "\n"), strings.Join(want, "\n"),
		g.Login.in(g.Database).Script("BEGIN;\n"+strings.Join(sql, ";\n")+";\nCOMMIT;"))
	if c.Empty() && g.All {
		c.Tentative = "the schema may get further objects"
	}
	return c, err
}

// missing returns an error for the first thing that the grant names and the server lacks.
func (g Grant) missing(s grantState) error {
	for _, role := range g.Roles {
		if grantee(role) != "PUBLIC" && !slices.Contains(s.Roles, role) {
			return fmt.Errorf("the role %q does not exist", role)
		}
	}
	if !s.Schema && g.kind().catalog().inSchema && !g.everywhere() {
		return fmt.Errorf("the schema %q does not exist", g.schema())
	}
	kind := g.kind()
	if g.Future {
		kind = Roles
	}
	for _, name := range g.Objects {
		if !slices.ContainsFunc(s.Objects, func(o object) bool { return o.Given == name }) {
			return fmt.Errorf("the %s %q does not exist", kind, name)
		}
	}
	return nil
}

func (g Grant) desired(has map[string]bool, all []string) map[string]bool {
	wants := map[string]bool{}
	if !g.Exact {
		maps.Copy(wants, has)
	}
	for _, p := range g.privileges(all) {
		wants[p] = *cmp.Or(g.GrantOption, new(has[p]))
		if g.Absent {
			delete(wants, p)
		}
	}
	return wants
}

func describe(privileges map[string]bool) string {
	names := slices.Sorted(maps.Keys(privileges))
	for i, p := range names {
		if privileges[p] {
			names[i] += " (grantable)"
		}
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}

func (g Grant) statements(o object, role string, has, wants map[string]bool) (sql []string) {
	if role != "PUBLIC" {
		role = identifier(role)
	}
	prefix, on, option := "", " ON "+string(g.kind())+" "+o.SQL, "GRANT OPTION"
	if g.Future {
		prefix, on = "ALTER DEFAULT PRIVILEGES FOR ROLE "+o.SQL+" ", " ON "+string(g.kind())+"s"
		if !g.everywhere() {
			prefix += "IN SCHEMA " + identifier(g.schema()) + " "
		}
	}
	either := maps.Clone(has)
	maps.Copy(either, wants)
	for _, p := range slices.Sorted(maps.Keys(either)) {
		what := p + on
		if g.On == Roles {
			what, option = o.SQL, "ADMIN OPTION"
		}
		_, held := has[p]
		switch grantable, wanted := wants[p]; {
		case !wanted:
			sql = append(sql, prefix+"REVOKE "+what+" FROM "+role)
		case grantable && !has[p]:
			sql = append(sql, prefix+"GRANT "+what+" TO "+role+" WITH "+option)
		case !held:
			sql = append(sql, prefix+"GRANT "+what+" TO "+role)
		case !grantable && has[p]:
			sql = append(sql, prefix+"REVOKE "+option+" FOR "+what+" FROM "+role)
		}
	}
	return sql
}

// Sample simulates objects on which the roles have no privileges yet.
func (g Grant) Sample() (before, after string) {
	s := grantState{Roles: g.Roles, All: strings.Fields(g.kind().catalog().privileges), Schema: true}
	names := g.Objects
	if len(names) == 0 {
		names = []string{"sample"}
	}
	for _, name := range names {
		s.Objects = append(s.Objects, object{Given: name, SQL: name})
	}
	before = encode(s)
	wants := g.desired(nil, s.All)
	for i := range s.Objects {
		for _, role := range g.Roles {
			for _, p := range slices.Sorted(maps.Keys(wants)) {
				s.Objects[i].Held = append(s.Objects[i].Held, entry{grantee(role), p, wants[p]})
			}
		}
	}
	return before, encode(s)
}
