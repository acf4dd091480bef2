package postgresql

import (
	"fmt"
	"path/filepath"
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
		h.Prints(l.Script(`DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE log AS VALUES (1), (2)`), "")
		return h, Statement{Name: t.Name(), SQL: sql, Unless: "to_regclass('a') IS NOT NULL", Login: l}
	}
	fails := func(h steptest.Host, s Statement, want string) string {
		h.T.Helper()
		_, r := h.Apply(s)
		if r.Status == 0 || !strings.Contains(r.Stderr, want) {
			h.T.Errorf("got status %d and %q, want %q", r.Status, r.Stderr, want)
		}
		return r.Stderr
	}
	const (
		create = "CREATE TABLE a (i int);"
		hangUp = "SELECT pg_terminate_backend(pg_backend_pid());"
	)

	for name, tt := range map[string]struct{ sql, err string }{
		"error":      {"CREATE TABLE b (i intt)", `"intt" does not exist`},
		"connection": {hangUp, "terminating connection"},
	} {
		t.Run("own transaction/"+name, func(t *testing.T) {
			h, s := start(t, "BEGIN;"+create+tt.sql+"; COMMIT")
			s.Login.User = "" // as the system user
			fails(h, s, tt.err)
			s.SQL = create + "CREATE TABLE b (i int)"
			h.Changes(s, "pending -> done")
			h.Prints(l.Script("SELECT count(*) FROM b"), "0")
		})
	}

	for name, tt := range map[string]struct{ sql, err string }{
		"error":      {create + "SELECT nosuch", "nosuch"},
		"own commit": {"BEGIN;" + create + "COMMIT; SELECT nosuch", "nosuch"},
		"connection": {create + hangUp, "terminating connection"},
		"killed":     {create + "\n\\! kill -9 $PPID\nSELECT 1", ""},
		"quote":      {create + "SELECT 'a", "unterminated"},
		"index":      {"CREATE UNIQUE INDEX CONCURRENTLY a ON log ((1))", "could not create"},
	} {
		t.Run("stops halfway/"+name, func(t *testing.T) {
			h, s := start(t, tt.sql)
			fails(h, s, tt.err)
			s.SQL = create
			h.Refuses(s, "did not finish")
			h.Prints(l.Script("DROP TABLE log; DROP TABLE IF EXISTS a"), "")
			h.Changes(s, "pending -> done")
		})
	}

	t.Run("finished by hand", func(t *testing.T) {
		h, s := start(t, create+"SELECT nosuch")
		fails(h, s, "nosuch")
		_, path, _ := strings.Cut(fmt.Sprint(h.Refuses(s, "did not finish")), " and remove ")
		h.Prints(sh.Cmd("rm", path), "")
		h.InSync(s)
	})

	t.Run("done by another after a failure", func(t *testing.T) {
		h, s := start(t, "SELECT nosuch;"+create)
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

	t.Run("no state directory", func(t *testing.T) {
		h, s := start(t, create+"SELECT nosuch")
		s.Name += " in " + h.Root // the marker is outside the test's directory
		c, _ := h.Plan(s)
		h.Run("hrun_state=/dev/null\n" + c.Script())
		_, path, _ := strings.Cut(fmt.Sprint(h.Refuses(s, "did not finish")), " and remove ")
		h.Prints(sh.Cmd("rm", path)+" && { "+sh.Cmd("rmdir", filepath.Dir(path), filepath.Dir(filepath.Dir(path)))+" 2>/dev/null || :; }", "")
		h.InSync(s)
	})

	t.Run("no room for a marker", func(t *testing.T) {
		h, s := start(t, create+"SELECT 1")
		c, _ := h.Plan(s)
		r := h.Run("mkdir() { return 1; }\n" + c.Script())
		if r.Status == 0 || !strings.Contains(r.Stderr, "the SQL has not run") {
			t.Errorf("got %+v", r)
		}
		h.Changes(s, "pending -> done")
	})

	t.Run("succeeds without access to the state directory", func(t *testing.T) {
		h, s := start(t, create)
		c, _ := h.Plan(s)
		if r := h.Run("rm() { return 1; }\n" + c.Script()); r.Status != 0 {
			t.Errorf("got %+v", r)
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
