package postgresql

import "testing"

func TestIsAtomic(t *testing.T) {
	for sql, want := range map[string]bool{
		"CREATE TABLE a (i int);\n-- the end; really":                         true,
		"COMMENT ON ROLE a IS 'on call; weekly'":                              true,
		"DO $$ BEGIN CREATE ROLE a; CREATE ROLE b; END $$":                    true,
		"BEGIN; CREATE ROLE a; CREATE ROLE b; COMMIT;":                        true,
		"CREATE EXTENSION IF NOT EXISTS \"a\";\nALTER EXTENSION \"a\" UPDATE": true,

		"CREATE ROLE a; CREATE ROLE b":                       false,
		"BEGIN; CREATE ROLE a; COMMIT; CREATE ROLE b":        false,
		"BEGIN; CREATE ROLE a; COMMIT; BEGIN; SELECT 1; END": false,
		"CREATE UNIQUE INDEX CONCURRENTLY ON a (i)":          false,
		"/* first */ CALL load()":                            false,
		"DO $$ BEGIN CREATE ROLE a; COMMIT; END $$":          false,
		"SELECT 'CREATE ROLE a', 'CREATE ROLE b' \\gexec":    false,
		"SELECT 'a; CREATE ROLE b":                           false,
	} {
		if got := isAtomic(sql); got != want {
			t.Errorf("%s: got %t", sql, got)
		}
	}
}
