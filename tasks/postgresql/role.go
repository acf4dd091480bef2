package postgresql

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Role is a user or a group. Empty fields get the server's defaults in a new role, and are
// left alone in an existing one. [Grant] manages memberships.
type Role struct {
	Name string

	// Password is a password, or a SCRAM or MD5 verifier as pg_authid has it. An ASCII
	// password is hashed on the control node as password_encryption says, so it cannot reach
	// the server's log. An MD5 verifier of the right password is replaced if the server has
	// moved on to SCRAM. Comparing passwords takes a superuser.
	Password     sh.Secret
	KeepPassword bool // only a new role gets Password

	// ResetPassword sets Password in every run if the login may not compare it, as on a
	// managed server. Without it, that is an error.
	ResetPassword bool

	// Attributes are SUPERUSER, CREATEDB, CREATEROLE, INHERIT, LOGIN, REPLICATION and
	// BYPASSRLS, each optionally with the prefix NO. A new role has LOGIN by default.
	Attributes []string

	ConnectionLimit *int   // -1 means none
	Expires         string // when the password expires, as an SQL timestamp or "infinity"

	Absent bool // fails while the role owns objects or has privileges

	Login Login
}

var (
	_ tasks.Task      = Role{}
	_ tasks.Sampler   = Role{}
	_ tasks.Secretive = Role{}
)

type roleState struct {
	Found *foundRole

	Expires    string // the server's spelling of the desired time
	Encryption string
	Cluster    string // unique to the server
	Hidden     bool   `json:",omitempty"` // the login may not read verifiers
}

type foundRole struct {
	Attributes        map[string]bool
	Limit             int
	Expires, Verifier string
}

// attribute parses an attribute of a role.
func attribute(text string) (name string, on bool) {
	name, off := strings.CutPrefix(strings.ToUpper(text), "NO")
	return name, !off
}

// Validate checks the name, the attributes and the login.
func (r Role) Validate() error {
	known := strings.Fields("SUPERUSER CREATEDB CREATEROLE INHERIT LOGIN REPLICATION BYPASSRLS")
	seen := map[string]bool{}
	for _, a := range r.Attributes {
		name, _ := attribute(a)
		if !slices.Contains(known, name) {
			return fmt.Errorf("%q is not an attribute of roles; use %s, optionally with the prefix NO", a, strings.Join(known, ", "))
		}
		if seen[name] {
			return fmt.Errorf("the attribute %s is given twice", name)
		}
		seen[name] = true
	}
	if strings.ContainsRune(r.Password.Reveal(), 0) {
		return errors.New("a password cannot contain a NUL byte")
	}
	return cmp.Or(checkName("role", r.Name), r.Login.validate())
}

func (r Role) String() string { return "postgresql role " + r.Name + r.Login.server() }

// Secrets returns the passwords of the role and of the login.
func (r Role) Secrets() []sh.Secret { return []sh.Secret{r.Password, r.Login.Password} }

func (r Role) comparesPassword() bool { return !r.Password.IsZero() && !r.KeepPassword && !r.Absent }

// Probe prints the properties of the role, with its verifier if that is to be compared.
func (r Role) Probe() sh.Script {
	preamble, catalog, expires := "", "pg_roles", "NULL"
	if r.comparesPassword() {
		preamble = "SELECT CASE WHEN has_table_privilege('pg_authid', 'SELECT') THEN 'pg_authid' ELSE 'pg_roles' END AS catalog \\gset\n"
		catalog = ":catalog"
	}
	if r.Expires != "" {
		expires = literal(r.Expires) + "::timestamptz::text"
	}
	query := `json_build_object(
'found', (SELECT json_build_object('limit', rolconnlimit, 'expires', rolvaliduntil::text, 'verifier', rolpassword,
  'attributes', json_build_object('SUPERUSER', rolsuper, 'CREATEDB', rolcreatedb, 'CREATEROLE', rolcreaterole,
    'INHERIT', rolinherit, 'LOGIN', rolcanlogin, 'REPLICATION', rolreplication, 'BYPASSRLS', rolbypassrls))
  FROM ` + catalog + ` WHERE rolname = ` + literal(r.Name) + `),
'expires', ` + expires + `,
'hidden', NOT has_table_privilege('pg_authid', 'SELECT'),
'encryption', current_setting('password_encryption'),
'cluster', (pg_control_system()).system_identifier::text)`
	if r.Name != r.Login.User || !r.comparesPassword() || r.Login.Password.IsZero() {
		return r.Login.probeAfter(preamble, query)
	}
	// Once the login's own password is changed, only the new one works.
	renewed := r.Login
	renewed.Password = r.Password
	return "got=$" + sh.Subshell(r.Login.probeAfter(preamble, query)) + `
case $got in failed*) ;; *) printf '%s\n' "$got"; exit ;; esac
` + renewed.probeAfter(preamble, query)
}

// Plan creates, alters or drops the role. The diff shows no password.
func (r Role) Plan(got string) (c tasks.Change, err error) {
	if err := r.Validate(); err != nil {
		return c, err
	}
	s, err := decode[roleState](got)
	switch {
	case err != nil:
		return c, err
	case r.Absent && s.Found == nil:
		c.Tentative = "the role does not exist"
	case r.Absent:
		c.Differ("role", "present", "absent", r.Login.Script("DROP ROLE "+identifier(r.Name)))
	case s.Found == nil:
		c = r.create(s)
	case r.comparesPassword() && s.Hidden && !r.ResetPassword:
		return c, errors.New("only a superuser can read pg_authid to compare passwords; set the password only when the role is created")
	default:
		c = r.alter(s)
	}
	return c, nil
}

// terse keeps psql from quoting the statement in an error.
const terse = "\\set VERBOSITY terse\n"

func (r Role) create(s roleState) (c tasks.Change) {
	sql, want := "CREATE USER "+identifier(r.Name), "present"
	add := func(clause, shown string) { sql, want = sql+" "+clause, want+", "+shown }
	for _, a := range r.Attributes {
		add(a, strings.ToUpper(a))
	}
	if r.ConnectionLimit != nil {
		limit := "connection limit " + strconv.Itoa(*r.ConnectionLimit)
		add(limit, limit)
	}
	if r.Expires != "" {
		add("VALID UNTIL "+literal(r.Expires), "expires "+s.Expires)
	}
	if !r.Password.IsZero() {
		add("PASSWORD "+literal(r.verifier(s, "")), "with a password")
	}
	c.Always = r.comparesPassword() && s.Hidden // no probe can verify it
	c.Differ("role", "absent", want, r.Login.Script(terse+sql))
	return c
}

func (r Role) alter(s roleState) (c tasks.Change) {
	alter := func(clause string) sh.Script {
		return r.Login.Script(terse + "ALTER ROLE " + identifier(r.Name) + " " + clause)
	}
	word := map[bool]string{true: "yes", false: "no"}
	for _, a := range r.Attributes {
		name, on := attribute(a)
		c.Differ(strings.ToLower(name), word[s.Found.Attributes[name]], word[on], alter(a))
	}
	if r.ConnectionLimit != nil {
		limit := strconv.Itoa(*r.ConnectionLimit)
		c.Differ("connection limit", strconv.Itoa(s.Found.Limit), limit, alter("CONNECTION LIMIT "+limit))
	}
	if r.Expires != "" {
		c.Differ("expires", cmp.Or(s.Found.Expires, "infinity"), s.Expires, alter("VALID UNTIL "+literal(r.Expires)))
	}
	if !r.comparesPassword() {
		return c
	}
	// This comes last, because it may be the password of the login.
	switch old := s.Found.Verifier; {
	case old == "":
		c.Differ("password", "absent", "present", alter("PASSWORD "+literal(r.verifier(s, old))))
	case s.Hidden:
		c.Differ("password", "(unknown)", "(new)", alter("PASSWORD "+literal(r.verifier(s, old))))
		c.Always = true
	case !r.matches(old):
		c.Differ("password", "(old)", "(new)", alter("PASSWORD "+literal(r.verifier(s, old))))
	case md5Form().MatchString(old) && s.Encryption != "md5" && !isVerifier(r.Password.Reveal()):
		c.Differ("password encryption", "md5", s.Encryption, alter("PASSWORD "+literal(r.verifier(s, old))))
	}
	return c
}

// Sample simulates a running server without the role.
func (r Role) Sample() (before, after string) {
	s := roleState{Expires: r.Expires, Encryption: "md5", Cluster: "1"}
	before = encode(s)
	if r.Absent {
		return before, before
	}
	s.Found = &foundRole{Attributes: map[string]bool{"LOGIN": true, "INHERIT": true}, Limit: *cmp.Or(r.ConnectionLimit, new(-1)), Expires: r.Expires}
	for _, a := range r.Attributes {
		name, on := attribute(a)
		s.Found.Attributes[name] = on
	}
	if r.comparesPassword() {
		s.Found.Verifier = r.verifier(s, "")
	}
	return before, encode(s)
}
