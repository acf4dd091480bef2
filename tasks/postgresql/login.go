// Package postgresql manages the databases, roles and privileges of a PostgreSQL server,
// version 11 or later. The host needs psql, which each probe runs once.
//
// If psql is missing or the server cannot be reached, Plan returns an error, so check mode
// waits for the tasks that install and start it.
//
// A recipe that changes the server's settings must call Host.Flush before these tasks, or else
// a server that a bad setting has stopped fails them before its pending restart. On Debian,
// restart and start the cluster's own unit, such as postgresql@15-main, because the unit
// postgresql is active even while the server is down.
package postgresql

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/internal/ask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Login says how to connect. The zero Login suits a server on the host, as distributions
// install it: psql runs as the system user postgres, and uses the default socket.
type Login struct {
	Host     string    // a name, an address, or the directory of a socket
	Port     int       // 0 means the default
	Database string    // empty means postgres
	User     string    // if set, psql runs as the task's own system user, and logs in as this role
	Password sh.Secret // passed in psql's environment; if empty, ~/.pgpass applies

	// Parameters are further connection parameters of libpq, such as sslmode. They are
	// visible in the host's process list.
	Parameters map[string]string

	// Defaults are variables of libpq, such as PGPORT, for a task whose environment lacks them.
	// The other fields take precedence.
	Defaults map[string]string
}

var (
	parameter = lazyregexp.New(`^[a-z_]+$`)
	variable  = lazyregexp.New(`^PG[A-Z_]+$`)
)

func (l Login) validate() error {
	if l.Port < 0 || l.Port > 65535 {
		return fmt.Errorf("%d is not a valid port", l.Port)
	}
	for _, name := range slices.Sorted(maps.Keys(l.Defaults)) {
		if !variable().MatchString(name) {
			return fmt.Errorf("%q is not a variable of libpq", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(l.Parameters)) {
		if !parameter().MatchString(name) {
			return fmt.Errorf("%q is not a valid connection parameter", name)
		}
		if strings.HasSuffix(name, "password") {
			return fmt.Errorf("the connection parameter %s would be visible in the process list", name)
		}
	}
	return nil
}

// in returns the login to another database, unless that is empty.
func (l Login) in(database string) Login {
	l.Database = cmp.Or(database, l.Database)
	return l
}

// server tells the tasks of different servers apart.
func (l Login) server() string {
	switch {
	case l.Port != 0:
		return fmt.Sprintf(" at %s:%d", cmp.Or(l.Host, "localhost"), l.Port)
	case l.Host != "":
		return " at " + l.Host
	}
	return ""
}

// Script returns a script that feeds the statements to psql, and stops at the first that
// fails. It prints the rows of queries without headings, with "|" between columns. Use it
// with the tasks of package command, and list the password among their secrets.
func (l Login) Script(sql string) sh.Script {
	return runas.Task(l.systemUser(), sh.Feed([]byte(sql+"\n"), l.command("psql", "-XqAt", "-v", "ON_ERROR_STOP=1")))
}

// Command returns a script that runs a client program, such as pg_dump, with the login and
// further arguments. If User is set, it is a simple command that passes its standard input on.
func (l Login) Command(program string, args ...string) sh.Script {
	return runas.Task(l.systemUser(), l.command(program, args...))
}

func (l Login) systemUser() string {
	if l.User == "" {
		return "postgres"
	}
	return ""
}

func (l Login) command(program string, args ...string) sh.Script {
	all := map[string]string{
		"host": l.Host, "user": l.User, "dbname": cmp.Or(l.Database, "postgres"),
		"client_encoding": "UTF8", "connect_timeout": "30",
	}
	if l.Port != 0 {
		all["port"] = strconv.Itoa(l.Port)
	}
	maps.Copy(all, l.Parameters)
	var words []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name] != "" {
			words = append(words, name+"='"+strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(all[name])+"'")
		}
	}
	command := sh.Cmd(program, append([]string{"-w", "-d", strings.Join(words, " ")}, args...)...)
	for _, name := range slices.Sorted(maps.Keys(l.Defaults)) {
		if variable().MatchString(name) {
			command = sh.Script(name+"=${"+name+":-") + sh.Word(l.Defaults[name]) + "} " + command
		}
	}
	if l.Password.IsZero() {
		return command
	}
	return "PGPASSWORD=" + sh.Word(l.Password.Reveal()) + " " + command
}

// marker precedes the answer, which the server's warnings may surround.
const marker = "state "

// probe prints the value of an SQL expression as JSON.
func (l Login) probe(expression string) sh.Script { return l.probeAfter("", expression) }

// probeAfter is like probe, for an expression with variables of psql that the preamble sets.
func (l Login) probeAfter(preamble, expression string) sh.Script {
	query := "SELECT '" + marker + "' || coalesce(to_jsonb(" + expression + ")::text, 'null')"
	return ask.Probe(l.Script("BEGIN READ ONLY; "+preamble+query+"; COMMIT;"), "psql")
}

// decode reads the output of a probe.
func decode[T any](got string) (state T, err error) {
	answer, err := ask.Answer(got, "psql")
	if err != nil {
		return state, err
	}
	for line := range strings.Lines(answer) {
		if text, ok := strings.CutPrefix(line, marker); ok {
			err = json.Unmarshal([]byte(text), &state)
			return state, err
		}
	}
	return state, errors.New("psql gave no answer")
}

// encode returns what a probe prints for a state.
func encode[T any](state T) string {
	text, _ := json.Marshal(state) // states are plain data
	return ask.Answered + marker + string(text) + "\n"
}
