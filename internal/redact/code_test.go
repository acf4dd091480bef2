package redact

import (
	"strings"
	"testing"
)

func TestCode(t *testing.T) {
	for _, text := range []string{
		`echo 'password: Hunter2x' >&2`, `mysql --password=Hunter2x db`, `PGPASSWORD=Hunter2x psql`, `curl https://app:Hunter2x@db/`,
		`db_password == 'Hunter2x'`, `a and "Hunter2x" != db.password`, `db['password'] == 'Hunter2x'`, `- 'token: Hunter2x'`,
	} {
		if got := Code(text); strings.Contains(got, "Hunter2x") {
			t.Errorf("%s became %s", text, got)
		}
	}
	for _, text := range []string{`db_password is defined and state == 'present'`, `db_password != ''`, `passwd -l 'bob'`} {
		if got := Code(text); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}
