package postgresql

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func wantHint(t *testing.T, err error, text string) {
	t.Helper()
	hinted, ok := err.(interface{ Hint() string })
	if !ok || !strings.Contains(hinted.Hint(), text) {
		t.Errorf("got %#v, want a hint with %q", err, text)
	}
}

func TestHalfDroppedDatabase(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "psql")
	h, l := server(t)
	d := Database{Name: "stale", Login: l}
	h.Changes(d, "absent -> present")
	h.Prints(l.Script("UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'stale'"), "") // the first thing that a drop does
	wantHint(t, h.Refuses(d, `"stale" is invalid`), "Absent")
	h.Refuses(Database{Name: "stale", ConnectionLimit: new(5), Login: l}, "is invalid")
	h.Changes(Database{Name: "stale", Absent: true, Login: l}, "present -> absent")
	h.Changes(d, "absent -> present")
}
