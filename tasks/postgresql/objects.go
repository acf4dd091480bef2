package postgresql

import "strings"

// Kind is a kind of object that has privileges.
type Kind string

// The kinds of objects.
const (
	Tables              Kind = "table" // and views
	Sequences           Kind = "sequence"
	Functions           Kind = "function"
	Procedures          Kind = "procedure"
	Types               Kind = "type"
	Schemas             Kind = "schema"
	Databases           Kind = "database"
	Languages           Kind = "language"
	Tablespaces         Kind = "tablespace"
	ForeignDataWrappers Kind = "foreign data wrapper"
	ForeignServers      Kind = "foreign server"
	Roles               Kind = "role" // a grant makes its roles members of the objects
)

// catalog says where the server keeps the objects of a kind.
type catalog struct {
	table, prefix string // the columns are the prefix followed by name, acl, owner and namespace
	code          string // for acldefault()
	filter        string
	inSchema      bool
	future        string // its code in pg_default_acl
	privileges    string
}

func (k Kind) catalog() catalog {
	return map[Kind]catalog{
		Tables:              {"pg_class", "rel", "r", "relkind IN ('r', 'p', 'v', 'm', 'f')", true, "r", "SELECT INSERT UPDATE DELETE TRUNCATE REFERENCES TRIGGER MAINTAIN"},
		Sequences:           {"pg_class", "rel", "s", "relkind = 'S'", true, "S", "SELECT UPDATE USAGE"},
		Functions:           {"pg_proc", "pro", "f", "prokind <> 'p'", true, "f", "EXECUTE"},
		Procedures:          {"pg_proc", "pro", "f", "prokind = 'p'", true, "", "EXECUTE"},
		Types:               {"pg_type", "typ", "T", "true", true, "T", "USAGE"},
		Schemas:             {"pg_namespace", "nsp", "n", "true", false, "n", "USAGE CREATE"},
		Databases:           {"pg_database", "dat", "d", "true", false, "", "CONNECT CREATE TEMPORARY"},
		Languages:           {"pg_language", "lan", "l", "true", false, "", "USAGE"},
		Tablespaces:         {"pg_tablespace", "spc", "t", "true", false, "", "CREATE"},
		ForeignDataWrappers: {"pg_foreign_data_wrapper", "fdw", "F", "true", false, "", "USAGE"},
		ForeignServers:      {"pg_foreign_server", "srv", "S", "true", false, "", "USAGE"},
		Roles:               {table: "pg_roles"},
	}[k]
}

// member stands in for the privilege that a member has on a role.
const member = "MEMBER"

// objects returns a query for the objects of a grant, with the columns of [object].
func (g Grant) objects() string {
	c, given := g.kind().catalog(), "unnest("+array(g.Objects)+") given"
	namespace := "(SELECT oid FROM pg_namespace WHERE nspname = " + literal(g.schema()) + ")"
	switch {
	case g.On == Roles:
		return `SELECT given, quote_ident(given) AS sql, (SELECT json_agg(json_build_object('role', pg_get_userbyid(member),
  'privilege', '` + member + `', 'option', admin_option) ORDER BY member, admin_option) FROM pg_auth_members WHERE roleid = o.oid) AS held,
  ` + g.kept(memberships()) + ` FROM ` + given + ` JOIN pg_roles o ON rolname = given`
	case g.Future:
		defaults := "FROM pg_default_acl WHERE defaclrole = o.oid AND defaclobjtype = '" + c.future + "' AND defaclnamespace "
		global := "coalesce((SELECT defaclacl " + defaults + "= 0), acldefault('" + c.code + "', o.oid))"
		// The defaults of a schema only add to the global ones.
		acl, others := "(SELECT defaclacl "+defaults+"= "+namespace+")", "SELECT "+global+", 'all schemas'::text"
		if g.everywhere() {
			acl, others = global, "SELECT defaclacl, 'the schema ' || defaclnamespace::regnamespace "+defaults+"<> 0"
		}
		if len(g.Objects) == 0 {
			given = "(SELECT current_user::text) u(given)"
		}
		return "SELECT given, quote_ident(given) AS sql, " + held(acl) + ", " + g.kept(entries(others, "false")) +
			" FROM " + given + " JOIN pg_roles o ON rolname = given"
	}
	name, owner := c.prefix+"name", c.prefix+"owner"
	if g.On == Databases {
		owner = "datdba"
	}
	sql, match := "quote_ident("+name+")", name+" = given"
	if c.inSchema {
		schema := literal(identifier(g.schema()) + ".")
		c.filter += " AND " + c.prefix + "namespace = " + namespace
		sql = "quote_ident(" + literal(g.schema()) + ") || '.' || " + sql
		if c.table == "pg_proc" {
			sql += " || '(' || oidvectortypes(proargtypes) || ')'"
			match = "o.oid = to_regprocedure(" + schema + " || quote_ident(split_part(given, '(', 1)) || substring(given from '[(].*'))"
		}
	}
	acl := "coalesce(" + c.prefix + "acl, acldefault('" + c.code + "', " + owner + "))"
	lists := "SELECT " + acl + ", NULL::text"
	if c.table == "pg_class" {
		lists += " UNION ALL SELECT attacl, quote_ident(attname) FROM pg_attribute WHERE attrelid = o.oid AND NOT attisdropped"
	}
	columns := sql + " AS sql, " + held(acl) + ", " + g.kept(entries(lists, otherGrantor(owner)))
	if g.All {
		return "SELECT " + name + "::text AS given, " + columns + " FROM " + c.table + " o WHERE " + c.filter
	}
	return strings.Join([]string{"SELECT given,", columns, "FROM", given, "JOIN", c.table, "o ON", match, "WHERE", c.filter}, " ")
}

// held returns the column that lists the entries of an access control list.
func held(acl string) string {
	return `(SELECT json_agg(json_build_object('role', CASE grantee WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee) END,
  'privilege', privilege_type, 'option', is_grantable)) FROM aclexplode(nullif(` + acl + `, '{}'))) AS held`
}
