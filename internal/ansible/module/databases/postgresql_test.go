package databases

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/postgresql"
)

func TestHalfDroppedDatabaseExists(t *testing.T) {
	h := postgres(t)
	h.Expect("postgresql_db", args{"name": "stale"}, want{"changed": true})
	h.Expect("postgresql_query", args{"query": "UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'stale'"}, nil)
	h.Expect("postgresql_db", args{"name": "stale"}, want{"changed": false})
	h.Expect("postgresql_db", args{"name": "stale", "owner": "nobody"}, want{"failed": true})
	h.Expect("postgresql_db", args{"name": "stale", "state": "absent"}, want{"changed": true})
}

func TestRevokingIgnoresWhatItCannotReach(t *testing.T) {
	h := postgres(t)
	h.Expect("postgresql_query", args{"query": `CREATE ROLE lead; CREATE ROLE bob; CREATE TABLE t (i int);
GRANT SELECT ON t TO lead WITH GRANT OPTION; GRANT SELECT, INSERT, UPDATE (i) ON t TO bob; SET ROLE lead; GRANT SELECT ON t TO bob`}, nil)
	for _, changed := range []bool{true, false} {
		h.Expect("postgresql_privs", args{"db": "postgres", "roles": "bob", "objs": "t", "privs": "SELECT,INSERT", "state": "absent"}, want{"changed": changed})
	}
	h.Expect("postgresql_user", args{"db": "postgres", "name": "bob", "priv": "t:SELECT", "state": "absent", "fail_on_user": false}, want{"changed": false})

	g := postgresql.Grant{Roles: []string{"bob"}, Privileges: []string{"UPDATE"}, Objects: []string{"t"}, Absent: true, Login: postgresql.Login{User: "postgres"}}
	future := postgresql.Grant{Roles: []string{"PUBLIC"}, Privileges: []string{"EXECUTE"}, On: postgresql.Functions, Future: true, Absent: true, Login: g.Login}
	for _, grant := range []postgresql.Grant{g, future} {
		own, _ := h.Plan(grant)
		c, err := h.Plan(lenient{grant})
		if own.Warning == "" || (c.Warning == "") != grant.Future || err != nil {
			t.Errorf("%s warns %q, and the module %q, with the error %v", grant, own.Warning, c.Warning, err)
		}
	}
}
