package databases

import "testing"

func TestHalfDroppedDatabaseExists(t *testing.T) {
	h := postgres(t)
	h.Expect("postgresql_db", args{"name": "stale"}, want{"changed": true})
	h.Expect("postgresql_query", args{"query": "UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'stale'"}, nil)
	h.Expect("postgresql_db", args{"name": "stale"}, want{"changed": false})
	h.Expect("postgresql_db", args{"name": "stale", "owner": "nobody"}, want{"failed": true})
	h.Expect("postgresql_db", args{"name": "stale", "state": "absent"}, want{"changed": true})
}
