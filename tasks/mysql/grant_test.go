//go:build soak

package mysql

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/internal/steptest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type privileges = map[string][]string

// notes is a server with the tables notes.notes and notes_old.notes.
type notes struct {
	steptest.Host
	root Login
}

func startNotes(t *testing.T) notes {
	t.Helper()
	h, l := start(t)
	n := notes{h, l}
	n.sql("CREATE DATABASE notes; CREATE TABLE notes.notes (id INT, body TEXT); CREATE PROCEDURE notes.p() DO 0;" +
		"CREATE DATABASE notes_old; CREATE TABLE notes_old.notes (id INT)")
	return n
}

func (n notes) sql(statements string) {
	n.T.Helper()
	n.Prints(script(statements, n.root), "")
}

func (n notes) user(name string, grants, revokes privileges) User {
	return User{Name: name, Password: sh.NewSecret("A-password-123!x"), Grants: grants, Revokes: revokes, Login: n.root}
}

// may checks whether the server lets a user run a statement.
func (n notes) may(u User, statement string, want bool) {
	n.T.Helper()
	r := n.Run(script(statement, Login{Socket: n.root.Socket, User: u.Name, Password: u.Password}))
	if (r.Status == 0) != want || !want && !strings.Contains(r.Stderr, "denied") {
		n.T.Errorf("%s may %s: want %t, got status %d and %q", u.Name, statement, want, r.Status, r.Stderr)
	}
}

// warns checks that the plan has a warning with the text, or none if that is empty.
func (n notes) warns(u User, text string) {
	n.T.Helper()
	c, err := n.Plan(u)
	if err != nil || !strings.Contains(c.Warning, text) || text == "" && c.Warning != "" {
		n.T.Errorf("%s: got the warning %q and the error %v, want %q", u, c.Warning, err, text)
	}
}

func (n notes) isMariaDB() bool { return os.Getenv("HRUN_MYSQL") == "" }

func TestSoakRejectedGrantRevokesNothing(t *testing.T) {
	n := startNotes(t)
	for name, tt := range map[string]struct{ before, after privileges }{
		"narrow": {privileges{"notes.*": {"SELECT"}}, privileges{"notes.audit": {"INSERT"}, "notes.notes": {"SELECT"}}},
		"typo":   {privileges{"notes.*": {"ALL"}}, privileges{"notes.*": {"SELECT", "LOCK TABLE"}}},
		"global": {privileges{"*.*": {"ALL"}}, privileges{"*.*": {"PROCESS"}, "notes.*": {"SELEKT"}}},
	} {
		u := n.user(name, tt.before, nil)
		n.Changes(u, "")
		u.Grants, u.Exact = tt.after, true
		_, r := n.Apply(u)
		if r.Status == 0 {
			t.Errorf("%s has succeeded", name)
		}
		n.may(u, "SELECT * FROM notes.notes", true)
	}
}

func TestSoakRevokingGlobalAllKeepsOtherTargets(t *testing.T) {
	n := startNotes(t)
	n.Changes(n.user("app", privileges{"*.*": {"ALL"}, "notes.*": {"SELECT"}}, nil), "")
	u := n.user("app", privileges{"notes.*": {"SELECT"}}, privileges{"*.*": {"ALL"}})
	n.Changes(u, "*.*: ALL PRIVILEGES -> none")
	n.may(u, "SELECT * FROM notes.notes", true)
}

func TestSoakAllWithExceptions(t *testing.T) {
	n := startNotes(t)
	for name, on := range map[string]string{"global": "*.*", "database": "notes.*", "table": "notes.notes"} {
		everything := privileges{on: {"ALL"}}
		u := n.user(name, everything, privileges{on: {"DROP"}})
		n.Changes(u, "none -> ALL PRIVILEGES, except DROP")
		n.may(u, "DROP TABLE notes.notes", false)
		n.may(u, "DELETE FROM notes.notes", true)
		n.Changes(n.user(name, everything, nil), "-> ALL PRIVILEGES")
		u.Exact = true
		n.Changes(u, "ALL PRIVILEGES -> ALL PRIVILEGES, except DROP")
		n.sql("REVOKE DELETE ON " + on + " FROM " + u.account())
		n.Changes(u, "except DROP")
		n.may(u, "DELETE FROM notes.notes", true)
	}
}
