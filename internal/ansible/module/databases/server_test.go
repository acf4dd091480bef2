package databases

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type (
	args = scratchtest.Args
	want = module.Result
)

// postgres starts a server that listens only on a socket in its own directory. The host's environment
// names it, with a port that is not the default.
func postgres(t *testing.T) *scratchtest.Host {
	t.Parallel()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "psql")
	dir, err := os.MkdirTemp("", "hrun-postgresql")
	if err != nil {
		t.Fatal(err)
	}
	h := scratchtest.New(t, "dash", Modules(), nil)
	start := "d=" + sh.Word(dir) + ` && cd "$d" && for bin in /usr/lib/postgresql/*/bin; do :; done
as() { program=$1; shift; setpriv --reuid=postgres --regid=postgres --clear-groups "$bin/$program" "$@" >>log; }
`
	t.Cleanup(func() { h.Run(start + `as pg_ctl -D data -m immediate stop; rm -rf "$d"`) })
	if err := h.Run(start + `chown postgres . && as initdb -N -A trust -E UTF8 --locale=C.UTF-8 data &&
as pg_ctl -D data -l data/log -t 600 -o "-F -h '' -k $d -p 5433 -c timezone=UTC" start`).Err(); err != nil {
		t.Fatal(err)
	}
	h.Shell.Env = append(h.Shell.Env, "PGHOST="+dir, "PGPORT=5433")
	return h
}

func TestQuery(t *testing.T) {
	h := postgres(t)
	for _, tt := range []struct{ query, status, rows string }{
		{"set transaction isolation level serializable; create table t (n int); insert into t values (1)", "INSERT 0 1", `{}`},
		{"set statement_timeout = 5000; select count(*) from t", "SELECT 1", `[{"count": 1}]`},
		{"with m as (update t set n = 2 returning n) select n from m", "SELECT 1", `[{"n": 2}]`},
		{"select 1; select $x$;$x$ as a, E'\\';' as b /* ; /* ; */ */; -- ; a note", "SELECT 1", `[{"a": ";", "b": "';"}]`},
		{"select 1 as a into u", "SELECT 1", `{}`},
		{"delete from u returning a, ':PORT' as b", "DELETE 1", `[{"a": 1, "b": ":PORT"}]`},
		{"select a from u", "SELECT 0", `{}`},
		{"select from t", "SELECT 1", `[{}]`},
		{"show timezone", "SHOW", `[{"TimeZone": "UTC"}]`},
		{
			`select 2.0::float8 a, 't' b, true c, null d, '' e, '90 min'::interval f, '-1 sec'::interval g, '{"a": [1]}'::jsonb h,
			array[['x y', null], ['"', 'NULL']] i, '2020-01-02 03:04:05.6'::timestamptz j, 3::numeric(4, 1) k`,
			"SELECT 1", `[{"a": 2.0, "b": "t", "c": true, "d": null, "e": "", "f": "1:30:00", "g": "-1 day, 23:59:59", "h": {"a": [1]}, ` +
				`"i": [["x y", null], ["\"", "NULL"]], "j": "2020-01-02T03:04:05.600000+00:00", "k": 3.0}]`,
		},
	} {
		changed := !strings.HasPrefix(tt.status, "S")
		got := h.Expect("postgresql_query", args{"query": tt.query}, want{"statusmessage": tt.status, "changed": changed})
		if rows, err := jinja.ToJSON(got["query_result"]); rows != tt.rows {
			t.Errorf("%s returns %s (%v), want %s", tt.query, rows, err, tt.rows)
		}
	}
	got := h.Expect("postgresql_query", args{"query": []any{"delete from t", "select nosuch"}}, want{"failed": true})
	if message, _ := got["msg"].(string); !strings.HasPrefix(message, `ERROR:  column "nosuch" does not exist`) {
		t.Errorf("the message is %q", message)
	}
	h.Expect("postgresql_query", args{"query": []any{"vacuum t", "table t"}, "autocommit": true}, want{"changed": true, "rowcount": 1})

	h.Shell.Env = append(h.Shell.Env, "PGDATABASE=template1")
	for db, name := range map[string]string{"": "template1", "postgres": "postgres"} {
		h.Expect("postgresql_query", args{"query": "select where current_database() = '" + name + "'", "db": db}, want{"rowcount": 1})
	}
}

func TestQueryLeavesAnOldClientToTheBridge(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"psql": "echo 'psql (PostgreSQL) 10.23'"})
	if _, err := h.Module("postgresql_query", args{"query": "select 1"}); !module.IsUnsupported(err) {
		t.Errorf("got %v, want the bridge", err)
	}
}

func TestRoles(t *testing.T) {
	h := postgres(t)
	admin := args{"name": "admin", "password": "½\u00a0full", "role_attr_flags": "CREATEROLE"}
	h.Expect("postgresql_user", admin, want{"queries": []string{`CREATE USER "admin" WITH ENCRYPTED PASSWORD %(password)s CREATEROLE`}})
	h.Expect("postgresql_user", admin, want{"changed": false, "queries": []string{}})
	for _, password := range []string{"secret", "secret", ""} { // it cannot compare them
		h.Expect("postgresql_user", args{"name": "app", "password": password, "login_user": "admin"}, want{"changed": true})
	}
	h.Expect("postgresql_user", args{"name": "app", "no_password_changes": true, "conn_limit": 1}, want{"changed": false})
	h.Expect("postgresql_membership", args{"group": "admin", "user": "app"}, want{"granted": map[string]any{"admin": []string{"app"}}})
	h.Expect("postgresql_membership", args{"group": "pg_monitor", "user": "app", "state": "exact"}, want{
		"changed": true, "granted": map[string]any{"pg_monitor": []string{"app"}}, "revoked": map[string]any{"admin": []string{"app"}},
	})
	h.Expect("postgresql_membership", args{"group": "admin", "user": "app", "state": "absent"}, want{"changed": false})
	h.Expect("postgresql_db", args{"name": "old"}, want{"executed_commands": []string{`CREATE DATABASE "old"`}})
	for _, changed := range []bool{true, false} {
		h.Expect("postgresql_db", args{"name": "old", "state": "rename", "target": "new"}, want{"changed": changed})
	}
	h.Expect("postgresql_ext", args{"name": "plpgsql", "db": "new", "state": "absent"}, want{"prev_version": "1.0", "version": ""})
}

func TestMissingClientIsLeftToTheBridge(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Shell.Argv = []string{"/bin/sh", "-c", "PATH=/nonexistent; . /dev/stdin"}
	for _, tt := range []struct {
		module string
		args   args
	}{
		{"postgresql_db", args{"name": "a"}},
		{"postgresql_query", args{"query": "select 1"}},
		{"postgresql_membership", args{"group": "a", "user": "b"}},
		{"mysql_db", args{"name": "a"}},
		{"mysql_user", args{"name": "a", "host_all": true}},
	} {
		if _, err := h.Module(tt.module, tt.args); !module.IsUnsupported(err) || !strings.Contains(err.Error(), "is not installed") {
			t.Errorf("%s: got %v, want the bridge", tt.module, err)
		}
	}
}
