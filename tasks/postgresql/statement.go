package postgresql

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Statement runs SQL unless a condition shows that its work is done. It covers what has no
// task of its own, such as extensions, schemas and settings.
//
// Each statement commits on its own, so put BEGIN and COMMIT around those that belong together.
// SQL that stops halfway leaves a marker on the host. If Unless is then true, the task fails until
// you have finished or undone the work. If it is false, all of the SQL runs again.
// If the host has no room for that marker, the task fails before it runs such SQL.
type Statement struct {
	Name     string // says what it ensures, such as "extension pg_trgm"
	Database string // empty means that of the login
	SQL      string // one or more statements; not shown

	// Unless is an SQL expression, such as "EXISTS (SELECT ...)", that must not change
	// anything. It must be true after SQL has run. NULL counts as false.
	Unless string

	Login Login
}

var (
	_ tasks.Task      = Statement{}
	_ tasks.Sampler   = Statement{}
	_ tasks.Secretive = Statement{}
)

// Validate checks that Name, SQL and Unless are set.
func (s Statement) Validate() error {
	if s.Name == "" || s.SQL == "" || s.Unless == "" {
		return errors.New("a statement needs Name, SQL and Unless")
	}
	return s.Login.validate()
}

func (s Statement) String() string {
	return "postgresql " + s.Name + " in " + cmp.Or(s.Database, s.Login.Database, "postgres") + s.Login.server()
}

// Secrets returns the password of the login.
func (s Statement) Secrets() []sh.Secret { return []sh.Secret{s.Login.Password} }

// unfinished precedes the path of a marker that exists.
const unfinished = "unfinished "

func (s Statement) condition() sh.Script { return s.Login.in(s.Database).probe("(" + s.Unless + "\n)") }

// Probe prints the marker of unfinished work, and the value of Unless in a read-only transaction.
func (s Statement) Probe() sh.Script {
	return s.locateMarker() + `[ ! -e "$marker" ] || printf '` + unfinished + `%s\n' "$marker"` + "\n" + s.condition()
}

// Plan runs the SQL unless the condition holds.
func (s Statement) Plan(got string) (c tasks.Change, err error) {
	if err := s.Validate(); err != nil {
		return c, err
	}
	rest, marked := strings.CutPrefix(got, unfinished)
	var path string
	if marked {
		path, got, _ = strings.Cut(rest, "\n")
	}
	done, err := decode[bool](got)
	switch {
	case err != nil:
		return c, err
	case !done:
		c.Add(tasks.Step{Field: "statement", Was: "pending", Want: "done", Op: tasks.Run, Do: s.run()})
	case marked:
		return c, fmt.Errorf("an earlier run did not finish the SQL, so Unless may be true for only a part of it; "+
			"either undo that part, or finish the work by hand and remove %s", path)
	}
	return c, nil
}

// run keeps the marker only if a part of the work could be taken for all of it. After a lost
// connection, the server may still be working, so only an error in the SQL (status 3) can rule that out.
func (s Statement) run() sh.Script {
	apply := s.apply() + `if [ "$status" = 0 ]; then [ ! -e "$marker" ] || rm -f "$marker"; exit; fi` + "\n"
	if isAtomic(s.SQL) {
		return s.locateMarker() + apply + `exit "$status"`
	}
	return s.locateMarker() + writeMarker + apply + `if [ "$status" = 3 ]; then
	case $` + sh.Subshell(s.condition()) + ` in *'` + marker + `false'* | *'` + marker + `null'*) rm -f "$marker"; exit 3 ;; esac
fi
exit "$status"`
}

// apply runs the SQL, and sets $status. It drops psql's shortened quotation of the SQL from an error,
// because a part of a secret would not be masked.
func (s Statement) apply() sh.Script {
	return `{ errors=$(` + sh.Group(s.Login.in(s.Database).Script(s.SQL)) + ` 2>&1 >&3 3>&-); } 3>&1
status=$?
[ -z "$errors" ] || printf '%s\n' "$errors" | sed '/^LINE [0-9]*: .*\.\.\./{N;d;}' >&2
`
}

// Sample simulates a statement that has not run yet.
func (Statement) Sample() (before, after string) { return encode(false), encode(true) }
