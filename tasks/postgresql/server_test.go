package postgresql

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/steptest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// server starts a server that listens only on a socket in its own directory. All roles but
// postgres need a password.
func server(t *testing.T) (steptest.Host, Login) {
	t.Helper()
	dir, err := os.MkdirTemp("", "hrun-postgresql")
	if err != nil {
		t.Fatal(err)
	}
	h := steptest.Host{Host: taskstest.NewHost(t, "dash", nil), T: t}
	start := "d=" + sh.Word(dir) + ` && cd "$d" && for bin in /usr/lib/postgresql/*/bin; do :; done
as() { program=$1; shift; setpriv --reuid=postgres --regid=postgres --clear-groups "$bin/$program" "$@" >>log; }
`
	t.Cleanup(func() { h.Run(start + `as pg_ctl -D data -m immediate stop; rm -rf "$d"`) })
	if err := h.Run(start + `chown postgres . && as initdb -N -A trust -E UTF8 --locale=C.UTF-8 data &&
printf 'local all postgres peer map=admins\nlocal all all md5\n' >data/pg_hba.conf &&
printf 'admins root postgres\nadmins postgres postgres\n' >data/pg_ident.conf &&
as pg_ctl -D data -l data/log -t 600 -o "-F -h '' -k $d -p 5432 -c log_statement=all" start`).Err(); err != nil {
		t.Fatal(err)
	}
	return h, Login{Host: dir, Port: 5432, User: "postgres"}
}

func TestServer(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "psql")
	h, l := server(t)
	const name = `o'dd "na\me" :x`
	role := Role{Name: name, Password: sh.NewSecret(`it's a \ $ecret`), Attributes: []string{"createdb"}, Login: l}
	logsIn := func(r Role) {
		t.Helper()
		h.Prints(Login{Host: l.Host, Port: l.Port, User: r.Name, Password: r.Password}.Script("SELECT current_user"), r.Name)
	}
	h.Refuses(Database{Name: name, Owner: name, Login: l}, "does not exist")
	h.Changes(role, "role: absent -> present, CREATEDB, with a password")
	logsIn(role)
	role.Password, role.Attributes = sh.NewSecret("another $ecret"), []string{"NOCREATEDB"}
	role.ConnectionLimit, role.Expires = new(5), "2999-01-01"
	h.Changes(role, "password: (old) -> (new)")
	logsIn(role)
	h.Prints("grep -c ecret "+sh.Word(l.Host+"/data/log")+" || :", "0")

	peer := l
	peer.User = ""
	h.Changes(Database{Name: name, Encoding: "latin-1", Collate: "C", CType: "POSIX", Login: peer}, "absent -> present")
	h.Changes(Database{Name: name, Owner: name, ConnectionLimit: new(0), Login: l}, "owner: postgres -> ")
	h.Refuses(Database{Name: name, Encoding: "UTF8", Login: l}, "LATIN1, which cannot be changed")
	h.Changes(Statement{Name: "table", Database: name, SQL: "CREATE TABLE t ()", Unless: "to_regclass('t') IS NOT NULL", Login: l}, "done")
	g := Grant{Database: name, Roles: []string{name, "public"}, Privileges: []string{"select"}, Objects: []string{"t"}, Login: l}
	h.Changes(g, "PUBLIC on public.t: SELECT")
	h.Prints(l.in(name).Script("SELECT has_table_privilege("+literal(name)+", 't', 'SELECT')"), "t")
	h.Changes(Database{Name: name, Absent: true, Force: true, Login: l}, "present -> absent")
	h.Changes(Role{Name: name, Absent: true, Login: l}, "present -> absent")

	l.Port = 1 // only part of the socket's name
	err := h.Refuses(Database{Name: "x", Login: l}, "No such file or directory")
	if _, final := errors.AsType[*tasks.FinalError](err); final {
		t.Error("check mode would not wait for the server")
	}
}

func TestValidate(t *testing.T) {
	one := []string{"a"}
	for want, task := range map[string]interface{ Validate() error }{
		"needs a name":       Database{},
		"longer than 63":     Role{Name: strings.Repeat("x", 64)},
		"not an attribute":   Role{Name: "a", Attributes: []string{"LOGIN; DROP"}},
		"given twice":        Role{Name: "a", Attributes: []string{"LOGIN", "nologin"}},
		"process list":       Role{Name: "a", Login: Login{Parameters: map[string]string{"password": "x"}}},
		"needs roles":        Grant{},
		"needs objects":      Grant{Roles: one, Privileges: []string{"ALL"}},
		"not a privilege":    Grant{Roles: one, Objects: one, Privileges: []string{"CONNECT"}},
		"argument types":     Grant{Roles: one, Objects: one, On: Functions, Privileges: []string{"ALL"}},
		"not a kind":         Grant{On: "view"},
		"Name, SQL and Unle": Statement{Name: "x"},
	} {
		if err := task.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
