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
	own, _ := h.Plan(g)
	c, err := h.Plan(lenient{g})
	if own.Warning == "" || c.Warning != "" || err != nil {
		t.Errorf("the task warns %q, and the module %q, with the error %v", own.Warning, c.Warning, err)
	}
}
