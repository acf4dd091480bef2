package mysql

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/ask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// User is an account and its privileges. Empty fields are left alone in an existing account.
//
// A task that sets the password of its own login, or root's if that names no user, also
// tries the new password. So it keeps working after its change.
type User struct {
	Name string // may be empty only with Absent, for the anonymous user

	// Host says from where the user may connect: empty means localhost, and "%" anywhere. For
	// a network, MariaDB needs a netmask, as in "192.0.2.0/255.255.255.224".
	//
	// Each Host is a separate account, and a client gets the most specific one that matches.
	// If you change Host, the old account stays, and its password and privileges may still
	// apply. Remove it with a task that has Absent.
	Host string

	// Password works with the plugins mysql_native_password and caching_sha2_password. Without
	// it, a new account or one that changes to such a plugin has none, and gets a warning.
	//
	// In MariaDB, changing it replaces the account's other ways to log in, such as unix_socket.
	// Otherwise those stay, as does a password that MySQL has retained, and all but unix_socket
	// get a warning. MariaDB receives only the hash, which it refuses if it has a plugin that
	// validates passwords, unless strict_password_validation is off.
	Password sh.Secret

	// Hash is the alternative to Password for any plugin: the account's authentication_string.
	Hash sh.Secret

	// Plugin is the authentication plugin, such as unix_socket. If it is empty, a password
	// uses the account's present one if possible, or else the server's default.
	Plugin string

	KeepPassword bool // only a new account gets Password, Hash and Plugin

	// Grants has the privileges on each of "*.*", "db.*", "db.table", "PROCEDURE db.name" and
	// "FUNCTION db.name". Names may be in backticks. A privilege is ALL, GRANT OPTION, or a
	// name with optional columns, such as "SELECT (id, name)". If the server rejects one,
	// nothing is revoked.
	Grants map[string][]string

	Exact bool // revoke all other privileges, but not roles or PROXY

	// Revokes has privileges that the account must not have, in the form of Grants, whose ALL
	// it can limit on the same target. They are revoked only on the target named. The task
	// fails if a wider grant would still give one, as "db.*" does for a table, and warns of a
	// narrower grant that is not in Grants. It does not look into roles or PUBLIC.
	Revokes map[string][]string

	TLS    *TLS
	Absent bool

	Login Login
}

var (
	_ tasks.Task      = User{}
	_ tasks.Sampler   = User{}
	_ tasks.Secretive = User{}
)

var pluginForm = lazyregexp.New(`^\w*$`)

// Validate checks the name, the authentication, the privileges and the login.
func (u User) Validate() error {
	switch {
	case u.Name == "" && !u.Absent:
		return errors.New("a user needs a name")
	case strings.ContainsFunc(u.Name+u.Host, unicode.IsControl):
		return fmt.Errorf("%q is not a valid account", u.Name+"@"+u.host())
	case !pluginForm().MatchString(u.Plugin):
		return fmt.Errorf("%q is not a valid plugin name", u.Plugin)
	case !u.Password.IsZero() && !u.Hash.IsZero():
		return errors.New("a user can have a password or its hash, but not both")
	case !u.Password.IsZero() && !u.KeepPassword && u.Plugin != "" && u.Plugin != native && u.Plugin != cachingSHA2:
		return fmt.Errorf("passwords of the plugin %s cannot be compared; give the hash, or set the password only when the user is created", u.Plugin)
	}
	_, grants := parseGrants(u.Grants)
	_, revokes := parseGrants(u.Revokes)
	return cmp.Or(grants, revokes, u.Login.validate())
}

func (u User) host() string    { return strings.ToLower(cmp.Or(u.Host, "localhost")) }
func (u User) account() string { return literal(u.Name) + "@" + literal(u.host()) }

func (u User) String() string { return "mysql user " + u.Name + "@" + u.host() + u.Login.server() }

// Secrets returns the passwords of the user and of the login.
func (u User) Secrets() []sh.Secret { return []sh.Secret{u.Password, u.Hash, u.Login.Password} }

func (u User) logins() []Login {
	if u.Password.IsZero() || u.Name != cmp.Or(u.Login.User, "root") {
		return []Login{u.Login}
	}
	renewed := u.Login
	renewed.User, renewed.Password, renewed.TryRoot = u.Name, u.Password, false
	return []Login{u.Login, renewed}
}

func (u User) script(sql string) sh.Script { return script(sql, u.logins()...) }

// revokesGlobal reports whether Revokes may take something out of ALL on *.*.
func (u User) revokesGlobal() bool {
	unwanted, _ := parseGrants(u.Revokes) // Plan reports the error
	return slices.ContainsFunc(unwanted.on(global), covered)
}

// Probe prints the server's version and settings, and the account's authentication and grants.
func (u User) Probe() sh.Script {
	from := " FROM mysql.user WHERE user = " + literal(u.Name) + " AND host = " + literal(u.host())
	// Only MariaDB reads a comment that starts with M!, and only MySQL one with 80014.
	server := "SELECT CONCAT('version ', VERSION());\n" +
		"SELECT 'refuses hashes' FROM information_schema.plugins WHERE plugin_type = 'PASSWORD VALIDATION' AND plugin_status = 'ACTIVE'" +
		" /*M! AND @@strict_password_validation */;\n"
	if len(u.Revokes) > 0 {
		server += "SHOW VARIABLES LIKE 'partial_revokes';\n"
	}
	if u.revokesGlobal() {
		server += "SHOW PRIVILEGES;\n"
	}
	// SHOW GRANTS fails for an account that does not exist.
	return probe(server+
		"SELECT CONCAT('account ', plugin, ' ', HEX(COALESCE(authentication_string, '')))"+from+";\n"+
		"SELECT 'retained password'"+from+" AND (0 /*!80014 OR JSON_CONTAINS_PATH(user_attributes, 'one', '$.additional_password') */);\n"+
		"SELECT "+tlsColumns+from+";\n"+
		"SET @show = IF(EXISTS (SELECT 1"+from+"), "+literal("SHOW GRANTS FOR "+u.account())+", 'DO 0');\n"+
		"PREPARE show_grants FROM @show;\nEXECUTE show_grants", u.logins()...)
}

// Plan creates, alters or drops the account. The diff shows no password.
func (u User) Plan(got string) (c tasks.Change, err error) {
	if err := u.Validate(); err != nil {
		return c, err
	}
	answer, err := ask.Answer(got, "mysql")
	if err != nil {
		return c, err
	}
	versions, accounts := rows(answer, "version "), rows(answer, "account ")
	if versions == nil {
		return c, errors.New("mysql gave no answer")
	}
	server := parseServer(versions[0], answer)
	switch {
	case u.Absent && accounts == nil:
		c.Tentative = "the user does not exist"
		return c, nil
	case u.Absent:
		c.Differ("user", "present", "absent", u.script("DROP USER "+u.account()))
		return c, nil
	case accounts == nil:
		create := "CREATE USER " + u.account() + u.identified(server, "")
		if u.TLS != nil {
			create += " REQUIRE " + u.TLS.clause()
		}
		c.Differ("user", "absent", "present", u.authenticate(server, create))
		c.Warning = u.noPassword()
	case u.TLS != nil:
		want := u.TLS.clause()
		c.Differ("requires", parseTLS(strings.Join(rows(answer, "tls "), "")).clause(), want, u.script("ALTER USER "+u.account()+" REQUIRE "+want))
	}
	shown, grantsErr := parseShown(rows(answer, "GRANT "))
	restrictions, revokesErr := parseShown(rows(answer, "REVOKE "))
	err = cmp.Or(grantsErr, revokesErr)
	if err != nil {
		return c, err
	}
	goal := u.goal(server, shown)
	u.planGrants(&c, goal)
	// This comes last, because it may be the password of the login.
	if accounts != nil && !u.KeepPassword {
		err = u.planAuthentication(&c, server, answer)
		if err != nil {
			return c, err
		}
	}
	kept, err := goal.review(u.String(), restrictions)
	c.Warning = warning.Join(c.Warning, u.unmatchedHost(server), kept)
	return c, err
}

// Sample simulates a running MariaDB without the account.
func (u User) Sample() (before, after string) {
	const version = "10.11.0-MariaDB"
	before = ask.Answered + "version " + version + "\n"
	if u.Absent {
		return before, before
	}
	if u.revokesGlobal() {
		before += strings.Join(server{}.allOn("`db`.*"), "\t\t\n") + "\t\t\n"
	}
	plugin, stored := cmp.Or(u.Plugin, native), u.Hash.Reveal()
	if !u.Password.IsZero() {
		stored = nativeHash(u.Password.Reveal())
		if plugin == cachingSHA2 {
			stored = sha2Hash(u.Password.Reveal(), strings.Repeat("s", saltSize), 5)
		}
	}
	after = fmt.Sprintf("%saccount %s %X\n", before, plugin, stored)
	if u.TLS != nil {
		after += "tls " + u.TLS.row() + "\n"
	}
	g := u.goal(parseServer(version, before), nil)
	for _, on := range g.wants.targets() {
		after += "GRANT " + strings.Join(g.result(on), ", ") + " ON " + on + " TO sample\n"
	}
	return before, after
}
