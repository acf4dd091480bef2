//go:build soak

package mysql

import (
	"fmt"
	"testing"
)

func TestSoakRevokesWithAWiderGrant(t *testing.T) {
	n := startNotes(t)
	const remove, removeOld = "DELETE FROM notes.notes", "DELETE FROM notes_old.notes"
	for i, tt := range []struct {
		grants, revokes privileges
		statement       string // that Revokes forbids
		wider           string // the grant that allows it, if any
	}{
		{privileges{"notes.*": {"SELECT", "DELETE"}}, privileges{"notes.notes": {"DELETE"}}, remove, "DELETE on notes.*"},
		{privileges{"notes.*": {"DELETE"}}, privileges{"notes.notes": {"ALL"}}, remove, "DELETE on notes.*"},
		{privileges{"*.*": {"ALL"}}, privileges{"notes.*": {"DELETE"}}, remove, "ALL PRIVILEGES on *.*"},
		{privileges{"notes.notes": {"SELECT"}}, privileges{"notes.notes": {"SELECT (body)"}}, "SELECT body FROM notes.notes", "SELECT on notes.notes"},
		{privileges{"notes.*": {"EXECUTE"}}, privileges{"PROCEDURE notes.p": {"EXECUTE"}}, "CALL notes.p()", "EXECUTE on notes.*"},
		{privileges{`notes\_%.*`: {"DELETE"}}, privileges{"notes_old.notes": {"DELETE"}}, removeOld, `DELETE on notes\_%.*`},
		{privileges{`notes\_%.*`: {"DELETE"}}, privileges{`notes\_old.*`: {"DELETE"}}, removeOld, `DELETE on notes\_%.*`},
		{privileges{`notes\_%.*`: {"DELETE"}}, privileges{`notes_old.*`: {"DELETE"}}, removeOld, `DELETE on notes\_%.*`},
		{privileges{`notes\_%.*`: {"DELETE"}}, privileges{"notes.*": {"DELETE"}}, remove, ""},
		{privileges{"note%.*": {"DELETE"}, "notes.*": {"SELECT"}}, privileges{"notes.*": {"DELETE"}}, remove, ""},
		{privileges{"*.*": {"PROCESS"}}, privileges{"notes.*": {"ALL"}}, remove, ""},
		{privileges{"notes.*": {"ALL"}}, privileges{"notes.*": {"DELETE"}, "notes.notes": {"DELETE"}}, remove, ""},
		{privileges{`notes\_old.*`: {"DELETE"}}, privileges{"notes_old.*": {"ALL"}}, remove, ""},
	} {
		u := n.user(fmt.Sprint("u", i), tt.grants, tt.revokes)
		if tt.wider == "" {
			n.Changes(u, "")
			n.warns(u, "")
			n.may(u, tt.statement, false)
			continue
		}
		n.Refuses(u, "through "+tt.wider)
		n.Changes(n.user(u.Name, tt.grants, nil), "")
		n.may(u, tt.statement, true)
		u.Grants = nil
		n.Refuses(u, "through "+tt.wider)
		u.Exact = true
		n.Changes(u, "-> none")
	}
	if !n.isMariaDB() {
		testPartialRevokes(n)
	}
}

func testPartialRevokes(n notes) {
	n.sql("SET GLOBAL partial_revokes = ON")
	n.Changes(n.user("app", privileges{"*.*": {"SELECT", "DELETE"}, "note%.*": {"DELETE"}}, nil), "")
	u := n.user("app", nil, privileges{"notes.notes": {"DELETE"}})
	n.Refuses(u, "through DELETE on *.*")
	n.sql("REVOKE DELETE ON notes.* FROM app@localhost")
	n.InSync(u)
	n.may(u, "DELETE FROM notes.notes", false)
	n.Refuses(n.user("app", nil, privileges{"notes.*": {"ALL"}}), "through SELECT on *.*")
}

func TestSoakRevokesWithANarrowerGrant(t *testing.T) {
	n := startNotes(t)
	narrow := privileges{"notes.notes": {"SELECT (body)", "DELETE"}}
	n.Changes(n.user("app", narrow, nil), "")
	u := n.user("app", nil, privileges{"notes.notes": {"SELECT"}, "notes.*": {"ALL"}, "*.*": {"ALL"}})
	n.InSync(u)
	n.warns(u, "keeps DELETE on notes.notes, SELECT (body) on notes.notes, because")
	u.Grants = narrow
	n.InSync(u)
	n.warns(u, "")
	n.warns(n.user("app", nil, privileges{"*.*": {"FILE", "INSERT"}}), "")
}

func TestSoakGrantsThatRevokesCancels(t *testing.T) {
	n := startNotes(t)
	some := privileges{"notes.*": {"SELECT", "DELETE"}}
	u := n.user("app", some, privileges{"notes.*": {"ALL"}})
	n.Changes(u, "absent -> present")
	n.warns(u, "does not get DELETE on notes.*, SELECT on notes.*")
	u = n.user("app", some, privileges{"notes.*": {"DELETE"}})
	n.Changes(u, "none -> SELECT")
	n.warns(u, "does not get DELETE on notes.*")
}
