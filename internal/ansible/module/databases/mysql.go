package databases

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/mysql"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// mysqlLogin names the server, since Ansible takes neither host nor port from an option file. For
// localhost, the client uses the socket.
func mysqlLogin(c *module.Call) mysql.Login {
	l := mysql.Login{
		Host: cmp.Or(c.String("login_host"), "localhost"), Socket: c.String("login_unix_socket"), User: c.String("login_user"),
		Password: sh.NewSecret(c.String("login_password")), OptionFile: c.String("config_file"),
		TryRoot: c.Bool("check_implicit_admin", false), Unverified: true,
	}
	if port := *cmp.Or(optionalInt(c, "login_port"), new(3306)); port != 3306 || l.Host != "localhost" {
		l.Port = port
	}
	if name := l.OptionFile; name != "" && name[0] != '/' && !strings.HasPrefix(name, "~/") || strings.Contains(name, "$") {
		c.Unsupported("hrun takes only a config_file that starts with / or ~/, and has no variable")
	}
	if c.Has("config_file") && l.OptionFile == "" {
		l.OptionFile = "/dev/null"
	}
	return l
}

func mysqlDB(c *module.Call) (module.Result, error) {
	c.Require("name")
	names, state, l := items(c, "name"), c.Choice("state", "present", "absent", "import", "dump"), mysqlLogin(c)
	everything, transfers := slices.Equal(names, []string{"all"}), state == "import" || state == "dump"
	switch {
	case len(names) == 0:
		return module.Result{"db": []string{}, "db_list": []string{}}, c.Err()
	case everything && !transfers:
		c.Invalid("the name all is only for state: import and state: dump")
	case state == "import" && len(names) > 1:
		c.Invalid("state: import takes one database")
	case transfers:
		c.Require("target")
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	var all []tasks.Task
	if state != "dump" && !everything {
		for _, name := range names {
			all = append(all, mysql.Database{Name: name, CharacterSet: c.String("encoding"), Collation: c.String("collation"), Absent: state == "absent", Login: l})
		}
	}
	var h history
	outcomes, err := doEach(c, all...)
	for i, o := range outcomes {
		name := "`" + strings.ReplaceAll(names[i], "`", "``") + "`"
		h.add(o.Changed && state == "absent", "DROP DATABASE", name)
		h.add(o.Changed && state != "absent", "CREATE DATABASE", name,
			clause("CHARACTER SET", c.String("encoding"), pgText), clause("COLLATE", c.String("collation"), pgText))
	}
	result := module.Result{"db": strings.Join(names, " "), "db_list": names}
	if transfers && err == nil {
		transfer, line := mysqlTransfer(c, l, state, names, everything)
		var o module.Outcome
		o, err = c.Do(transfer)
		warnOfErrors(c, o, "remove force to stop at the first error")
		h.add(true, line)
		if o.Status > 0 {
			result["msg"] = cmp.Or(o.Stderr, err.Error())
		} else if err == nil && !o.Planned {
			result["msg"] = o.Stdout
		}
	}
	return h.in(result, "executed_commands", err)
}

func mysqlUser(c *module.Call) (module.Result, error) {
	c.Require("name")
	c.Exclusive("plugin_auth_string", "plugin_hash_string")
	c.Bool("column_case_sensitive", true) // the server ignores the case of columns
	u := mysql.User{
		Name: c.String("name"), Host: c.String("host"), Plugin: c.String("plugin"), TLS: mysqlTLS(c), Login: mysqlLogin(c),
		KeepPassword: c.Choice("update_password", "always", "on_create") == "on_create",
		Absent:       c.Choice("state", "present", "absent") == "absent",
	}
	switch password := sh.NewSecret(c.String("password")); {
	case !password.IsZero() && c.Bool("encrypted", false):
		u.Hash = password
	case !password.IsZero():
		u.Password = password
	case u.Plugin == "pam" || u.Plugin == "auth_pam": // the name of a service
		u.Hash = sh.NewSecret(c.String("plugin_auth_string"))
	default:
		u.Password, u.Hash = sh.NewSecret(c.String("plugin_auth_string")), sh.NewSecret(c.String("plugin_hash_string"))
	}
	if c.Has("password") && u.Password.IsZero() && u.Hash.IsZero() && !u.Absent {
		c.Warn("the empty password is ignored: an existing account keeps its password, and a new one has none")
	}
	switch known := u.Plugin == "mysql_native_password" || u.Plugin == "caching_sha2_password"; {
	case u.Absent:
		u.Password = sh.Secret{}
	case c.String("password") != "" && u.Plugin != "" && u.Plugin != "mysql_native_password":
		c.Unsupported("hrun cannot combine password with the plugin %s; use plugin_auth_string", u.Plugin)
	case c.String("password") == "" && u.Plugin == "": // Ansible ignores the strings of no plugin
		u.Password, u.Hash = sh.Secret{}, sh.Secret{}
	case !u.Password.IsZero() && u.Plugin != "" && !known:
		c.Unsupported("hrun cannot compare the passwords of the plugin %s", u.Plugin)
	}
	if u.Name == "" && !u.Absent {
		c.Unsupported("hrun can only remove the anonymous user")
	}
	privileges := mysqlPrivileges(c)
	switch add, subtract := c.Bool("append_privs", false), c.Bool("subtract_privs", false); {
	case add && subtract:
		c.Invalid("parameters are mutually exclusive: append_privs|subtract_privs")
	case u.Absent:
	case subtract:
		u.Revokes = privileges
	default:
		u.Grants, u.Exact = privileges, privileges != nil && !add
	}
	result, all := module.Result{"user": u.Name}, []tasks.Task{account(u)}
	if c.Bool("host_all", false) {
		hosts, err := mysqlHosts(c, u)
		switch {
		case err != nil:
			return result, err
		case hosts == nil && u.Absent:
			return userResult(u, nil), nil
		case hosts == nil:
			return result, fmt.Errorf("the user %s does not exist, and cannot be created with host_all", u.Name)
		}
		all = nil
		for _, u.Host = range hosts {
			all = append(all, account(u))
		}
	}
	outcomes, err := doEach(c, all...)
	if err != nil {
		return result, err
	}
	return userResult(u, outcomes), nil
}

func account(u mysql.User) tasks.Task {
	if u.Name == "root" && u.Exact {
		return rootAccount{lenientAccount{u}, u.Grants}
	}
	return lenientAccount{u}
}

// lenientAccount has no warnings, and accepts that a wider grant outlasts subtract_privs, as in Ansible.
type lenientAccount struct {
	original `definition:"instead"`
}

func (u lenientAccount) Plan(got string) (tasks.Change, error) {
	c, err := u.original.Plan(got)
	c.Warning = ""
	if errors.As(err, new(interface{ WiderGrant() })) {
		return c, nil
	}
	return c, err
}

// rootAccount keeps its privileges on the databases and tables that priv does not name, as in Ansible.
type rootAccount struct {
	original
	Grants map[string][]string
}

func (u rootAccount) Plan(got string) (tasks.Change, error) {
	c, err := u.original.Plan(got)
	bare := strings.NewReplacer("`", "", "privileges on ", "").Replace
	named := []string{"*.*"}
	for target := range u.Grants {
		named = append(named, bare(target))
	}
	c.Steps = slices.DeleteFunc(c.Steps, func(s tasks.Step) bool {
		return strings.HasPrefix(s.Field, "privileges on ") && s.Want == "none" && !slices.Contains(named, bare(s.Field))
	})
	return c, err
}

// userResult returns the result for the outcomes of a user's accounts.
func userResult(u mysql.User, outcomes []module.Outcome) module.Result {
	changed := func(field string) bool {
		return slices.ContainsFunc(outcomes, func(o module.Outcome) bool { return changes(o, field) || field == "" && o.Changed })
	}
	result := module.Result{
		"user": u.Name, "attributes": nil, "password_changed": !u.Absent && (changed("user") || changed("password") || changed("plugin")),
	}
	switch {
	case u.Absent && changed("user"):
		result["msg"] = "User deleted"
	case u.Absent:
		result["msg"] = "User doesn't exist"
	case changed("user"):
		result["msg"] = "User added"
	case changed("requires"):
		result["msg"] = "TLS requires updated"
	case changed("password") || changed("plugin"):
		result["msg"] = "Password updated (new style)"
	case changed(""):
		result["msg"] = "Privileges updated"
	default:
		result["msg"] = "User unchanged"
	}
	return result
}

// mysqlHosts returns the hosts of a user's accounts, with localhost last: it may be the login's.
func mysqlHosts(c *module.Call, u mysql.User) ([]string, error) {
	sql := fmt.Sprintf("SELECT host FROM mysql.user WHERE HEX(user) = '%X' ORDER BY host = 'localhost', host", u.Name)
	return query{
		Name: "mysql accounts of " + u.Name, Client: "mysql",
		Script: u.Login.Command("mysql", "--batch", "--skip-column-names", "--raw", "-e", sql),
		Reads:  u.Effects("").Reads[0].Kind.All(),
	}.lines(c)
}

// mysqlPrivileges translates priv: "db.*:SELECT,INSERT/db.table:ALL", or a mapping like it.
func mysqlPrivileges(c *module.Call) map[string][]string {
	if !c.Has("priv") {
		return nil
	}
	all := map[string][]string{}
	if _, text := c.Value("priv").(string); !text {
		if given := c.Dict("priv"); given != nil {
			for target, list := range given.All {
				all[fmt.Sprint(target)] = []string{fmt.Sprint(list)}
			}
		}
		return all
	}
	for part := range strings.SplitSeq(strings.TrimSpace(c.String("priv")), "/") {
		at := strings.LastIndex(part, ":")
		if at < 0 {
			c.Invalid("invalid privileges %q; use the form database.table:privilege,privilege", part)
			break
		}
		target := strings.TrimSpace(part[:at])
		all[target] = append(all[target], part[at+1:])
	}
	return all
}

// mysqlTLS translates tls_requires. Without it, an account loses its requirements.
func mysqlTLS(c *module.Call) *mysql.TLS {
	t := &mysql.TLS{}
	for key, value := range cmp.Or(c.Dict("tls_requires"), &jinja.Dict{}).All {
		switch strings.ToUpper(fmt.Sprint(key)) {
		case "SSL":
			t.Encrypted = true
		case "X509":
			t.Certificate = true
		case "CIPHER":
			t.Cipher = fmt.Sprint(value)
		case "ISSUER":
			t.Issuer = fmt.Sprint(value)
		case "SUBJECT":
			t.Subject = fmt.Sprint(value)
		default:
			c.Invalid("tls_requires can have SSL, X509, CIPHER, ISSUER and SUBJECT, but not %v", key)
		}
	}
	return t
}
