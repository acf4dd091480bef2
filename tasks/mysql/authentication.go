package mysql

import (
	"encoding/hex"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// planAuthentication adds a step if an existing account has another plugin or password.
func (u User) planAuthentication(c *tasks.Change, s server, answer string) error {
	plugin, digits, _ := strings.Cut(rows(answer, "account ")[0], " ")
	stored, err := hex.DecodeString(digits)
	if err != nil {
		return errors.New("mysql printed an invalid authentication string")
	}
	alter := u.authenticate(s, "ALTER USER "+u.account()+u.identified(s, plugin))
	switch {
	case u.Plugin != "" && u.Plugin != plugin:
		c.Differ("plugin", plugin, u.Plugin, alter)
		c.Warning = u.noPassword()
		return nil
	case !u.matches(plugin, string(stored)):
		c.Differ("password", "(old)", "(new)", alter)
		if s.mariaDB { // unlike MySQL, it drops the other passwords
			return nil
		}
	}
	c.Warning = u.secondPassword(answer)
	return nil
}

// authenticate runs a statement that may have a hash. If MariaDB refuses that, its error does
// not say why.
func (u User) authenticate(s server, sql string) sh.Script {
	if !s.refusesHashes || !u.hasPassword() {
		return u.script(sql)
	}
	const hint = "hrun sends only the password's hash, to keep the password out of the server's logs, but MariaDB cannot validate a hash; " +
		"turn off strict_password_validation, or give the account this password by hand"
	return u.script(sql) + " || { " + sh.Cmd("echo", hint) + " >&2; exit 1; }"
}

func (u User) hasPassword() bool { return !u.Password.IsZero() || !u.Hash.IsZero() }

// noPassword returns a warning if setting the authentication would let anyone in.
func (u User) noPassword() string {
	needsOne := slices.Contains([]string{"", native, cachingSHA2, "sha256_password", "mysql_old_password"}, u.Plugin)
	if !needsOne || u.hasPassword() {
		return ""
	}
	return warning.DatabaseNoPassword.Labelf("%s gets no password, so anyone who can connect from there can log in; set Password, or a Plugin such as unix_socket", u)
}

// MariaDB lists an account's ways to log in with its grants.
const method = `(\w+)(?: USING '[^']*')?`

var (
	methodsForm = lazyregexp.New("(?m)^GRANT .*` IDENTIFIED VIA (" + method + "(?: OR " + method + ")+)")
	methodForm  = lazyregexp.New(method + "(?: OR |$)")
)

// secondPassword returns a warning if the task's password is not the only one. Clients may still
// use the other, so it stays. unix_socket does not count, since root has it by default.
func (u User) secondPassword(answer string) string {
	if !u.hasPassword() {
		return ""
	}
	if rows(answer, "retained password") != nil {
		return warning.DatabaseSecondPassword.Labelf("%s also accepts an old password; once no client needs it, run ALTER USER %s DISCARD OLD PASSWORD", u, u.account())
	}
	listed := methodsForm().FindStringSubmatch(answer)
	if listed == nil {
		return ""
	}
	var plugins []string
	for _, m := range methodForm().FindAllStringSubmatch(listed[1], -1) {
		plugins = append(plugins, m[1])
	}
	if len(without(plugins, "unix_socket")) < 2 {
		return ""
	}
	return warning.DatabaseSecondPassword.Labelf("%s has several ways to log in (%s); once no client needs the others, remove them with ALTER USER", u, strings.Join(plugins, " OR "))
}
