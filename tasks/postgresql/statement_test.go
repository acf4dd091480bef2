package postgresql

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/internal/steptest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestStatement(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "psql")
	shared, l := server(t)
	shared.Shell.Env = append(shared.Shell.Env, "hrun_state="+shared.Root+"/state")

	// start returns a statement that is done once the table a exists.
	start := func(t *testing.T, sql string) (steptest.Host, Statement) {
		h := steptest.Host{Host: shared.Host, T: t}
		h.Prints(l.Script(`DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TYPE mood AS ENUM ('sad');
CREATE TABLE log (n serial PRIMARY KEY, m mood);
CREATE PROCEDURE commits() LANGUAGE plpgsql AS 'BEGIN INSERT INTO log DEFAULT VALUES; COMMIT; END'`), "")
		return h, Statement{Name: t.Name(), SQL: sql, Unless: "to_regclass('a') IS NOT NULL", Login: l}
	}
	fails := func(h steptest.Host, s Statement, want string) string {
		h.T.Helper()
		_, r := h.Apply(s)
		if r.Status == 0 || !strings.Contains(r.Stderr, want) || strings.Contains(r.Stderr, "hrun-failed") {
			h.T.Errorf("got status %d and %q, want %q", r.Status, r.Stderr, want)
		}
		return r.Stderr
	}
	const (
		create = "CREATE TABLE a (i int);"
		insert = "INSERT INTO log DEFAULT VALUES;"
		hangUp = "SELECT pg_terminate_backend(pg_backend_pid());"
	)

	for name, tt := range map[string]struct{ sql, err string }{
		"error":       {"CREATE TABLE b (i intt)", `"intt" does not exist`},
		"parenthesis": {"CREATE TABLE b (i int; SELECT 1", "syntax error"},
		"connection":  {hangUp, "terminating connection"},
		"commit":      {"CREATE TABLE b (n int REFERENCES log INITIALLY DEFERRED); INSERT INTO b VALUES (7)", "foreign key"},
	} {
		t.Run("rolls back/"+name, func(t *testing.T) {
			h, s := start(t, create+tt.sql)
			s.Login.User = "" // as the system user
			fails(h, s, tt.err)
			s.SQL = create + "CREATE TABLE b (i int)"
			h.Changes(s, "pending -> done")
			h.Prints(l.Script("SELECT count(*) FROM b"), "0")
		})
	}

	// Each has one insert. A second attempt would show in the sequence, even after a rollback.
	for name, sql := range map[string]string{
		"vacuum":       insert + "VACUUM log -- the end",
		"database":     insert + "CREATE DATABASE other; DROP DATABASE other",
		"index":        insert + "CREATE INDEX CONCURRENTLY ON log (m)",
		"system":       insert + "ALTER SYSTEM SET work_mem = '5MB'; SELECT pg_reload_conf()",
		"enum":         "ALTER TYPE mood ADD VALUE 'glad'; INSERT INTO log (m) VALUES ('glad')",
		"procedure":    "/* first */ CALL commits()",
		"block":        "DO $$ BEGIN " + insert + " COMMIT; END $$",
		"triggers":     insert + "CREATE TABLE b (n int REFERENCES log INITIALLY DEFERRED); INSERT INTO b VALUES (1); ALTER TABLE b ADD c int",
		"transactions": insert + "BEGIN ISOLATION LEVEL SERIALIZABLE; DELETE FROM log; ROLLBACK; BEGIN; COMMIT",
		"backslash":    "SELECT 'log' AS name \\gset\n\\connect postgres\nINSERT INTO :name DEFAULT VALUES",
		"copy":         "COPY log (m) FROM STDIN;\nsad\n\\.\nSELECT 1",
		"atomic":       "CREATE FUNCTION f() RETURNS void BEGIN ATOMIC " + insert + " END; SELECT f()",
		"quotes":       insert + `SELECT ';', E'\';', '\d', $x$;\q$x$ AS ";", :'DBNAME'; VACUUM (ANALYZE /* ; \q */) log`,
		"old strings":  "SET standard_conforming_strings = off;\n" + `SELECT 'a\';b\'';` + insert,
	} {
		t.Run("runs once/"+name, func(t *testing.T) {
			h, s := start(t, create+sql)
			h.Changes(s, "pending -> done")
			h.Prints(l.Script("SELECT count(*), nextval('log_n_seq') FROM log"), "1|2")
		})
	}

	for name, tt := range map[string]struct{ sql, err string }{
		"alone":      {create + "VACUUM a; SELECT nosuch", "nosuch"},
		"own commit": {"BEGIN;" + create + "COMMIT; SELECT nosuch", "nosuch"},
		"connection": {create + "VACUUM a;" + hangUp, "terminating connection"},
		"killed":     {create + "\n\\! kill -9 $PPID\nSELECT 1", ""},
		"quote":      {create + "SELECT 'a", "unterminated"},
		"index":      {insert + insert + "CREATE UNIQUE INDEX CONCURRENTLY a ON log ((1))", "could not create"},
	} {
		t.Run("stops halfway/"+name, func(t *testing.T) {
			h, s := start(t, tt.sql)
			if stderr := fails(h, s, tt.err); strings.Contains(stderr, "transaction block") {
				t.Errorf("the error has that of the first attempt: %s", stderr)
			}
			s.SQL = create
			h.Refuses(s, "did not finish")
			h.Prints(l.Script("DROP TABLE log; DROP TABLE IF EXISTS a"), "")
			h.Changes(s, "pending -> done")
		})
	}

	t.Run("finished by hand", func(t *testing.T) {
		h, s := start(t, create+"VACUUM a; SELECT nosuch")
		fails(h, s, "nosuch")
		_, path, _ := strings.Cut(fmt.Sprint(h.Refuses(s, "did not finish")), " and remove ")
		h.Prints(sh.Cmd("rm", path), "")
		h.InSync(s)
	})

	t.Run("done by another after a failure", func(t *testing.T) {
		h, s := start(t, create+"SELECT nosuch")
		fails(h, s, "nosuch")
		h.Prints(l.Script(create), "")
		h.InSync(s)
	})

	t.Run("done by another after the probe", func(t *testing.T) {
		h, s := start(t, create)
		c, _ := h.Plan(s)
		h.Prints(l.Script(create), "")
		if h.Run(c.Script()).Status == 0 {
			t.Error("the table is created twice")
		}
		h.InSync(s)
	})

	t.Run("no place for a marker", func(t *testing.T) {
		h, s := start(t, create+"VACUUM a; SELECT nosuch")
		c, _ := h.Plan(s)
		if r := h.Run("hrun_state=/dev/null\n" + c.Script()); !strings.Contains(r.Stderr, "the next run cannot tell") {
			t.Errorf("the error is %q", r.Stderr)
		}
	})

	t.Run("shows no part of a secret", func(t *testing.T) {
		for _, before := range []string{"", "BEGIN;"} {
			h, s := start(t, before+"CREATE ROLE r PASWORD '"+strings.Repeat("secret", 20)+"'")
			if stderr := fails(h, s, "unrecognized role option"); strings.Contains(stderr, "secret") {
				t.Errorf("the error is %q", stderr)
			}
		}
	})
}
