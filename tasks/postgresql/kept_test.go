package postgresql

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/internal/steptest"
)

func serverWith(t *testing.T, sql string) (steptest.Host, Login) {
	t.Helper()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "psql")
	h, l := server(t)
	h.Prints(l.Script(sql), "")
	return h, l
}

func warns(h steptest.Host, g Grant, text string) {
	h.T.Helper()
	c, err := h.Plan(g)
	if err != nil || !strings.Contains(c.Warning, text) || !strings.HasSuffix(c.Warning, "[database-privilege]") {
		h.T.Errorf("%s warns %q (%v), want %q", g, c.Warning, err, text)
	}
}

// quiet checks that there is nothing to report, not even in the probe's output, which saved plans hold.
func quiet(h steptest.Host, g Grant) {
	h.T.Helper()
	got := h.Probe(g)
	c, err := g.Plan(got)
	if err != nil || c.Warning != "" || strings.Contains(got, "kept") {
		h.T.Errorf("%s warns %q (%v) about %s", g, c.Warning, err, got)
	}
}

func TestColumnGrants(t *testing.T) {
	h, l := serverWith(t, `CREATE ROLE rep; CREATE ROLE other; CREATE TABLE users (id int, email text, old text);
CREATE TABLE wide (a int, b int, c int, d int); GRANT SELECT (a, b, c, d) ON wide TO rep WITH GRANT OPTION;
GRANT SELECT (id), UPDATE (email), INSERT (old) ON users TO rep; ALTER TABLE users DROP old; GRANT INSERT (id) ON users TO other`)
	grant := func(privileges ...string) Grant {
		return Grant{Roles: []string{"rep"}, Privileges: privileges, Objects: []string{"users"}, Login: l}
	}
	none, exact, insert := grant("ALL"), grant("SELECT"), grant("INSERT")
	none.Absent, exact.Exact, insert.Absent = true, true, true
	h.InSync(none)
	warns(h, none, "rep keeps SELECT on the column public.users.id, rep keeps UPDATE on the column public.users.email; ")
	quiet(h, insert)
	quiet(h, grant("SELECT"))

	all := none
	all.Objects, all.All = nil, true
	warns(h, all, ", and 1 more; ")
	all.Privileges, all.Absent, all.GrantOption = []string{"SELECT"}, false, new(false)
	warns(h, all, "rep keeps the grant option for SELECT on the column public.wide.a")

	h.Changes(exact, "none -> rep on public.users: SELECT")
	warns(h, exact, "rep keeps UPDATE on the column public.users.email; ")
	h.Prints(l.Script("SELECT has_column_privilege('rep', 'users', 'email', 'UPDATE')"), "t")

	h.Changes(grant("UPDATE"), "SELECT, UPDATE")
	c, err := h.Plan(none)
	if err != nil || c.Warning != "" {
		t.Errorf("got %q (%v) about columns that are revoked with their table", c.Warning, err)
	}
	h.Changes(none, "none")
	quiet(h, none)
}

func TestOtherDefaults(t *testing.T) {
	h, l := serverWith(t, `CREATE ROLE app; CREATE ROLE eve; ALTER DEFAULT PRIVILEGES FOR ROLE app GRANT SELECT ON TABLES TO eve;
ALTER DEFAULT PRIVILEGES FOR ROLE app IN SCHEMA public GRANT INSERT ON TABLES TO eve`)
	g := Grant{Roles: []string{"public"}, Privileges: []string{"EXECUTE"}, On: Functions, Future: true, Objects: []string{"app"}, Absent: true, Login: l}
	h.InSync(g)
	warns(h, g, `PUBLIC still gets EXECUTE on future functions of app from the defaults for all schemas; if that is not intended, revoke it with a Grant with Schema "*"`)
	global := g
	global.Schema = "*"
	quiet(h, global)
	h.Changes(global, "none")
	quiet(h, g)

	g = Grant{Roles: []string{"eve"}, Privileges: []string{"INSERT"}, Future: true, Objects: []string{"app"}, Login: l}
	quiet(h, g)
	g.Exact = true
	warns(h, g, "eve still gets SELECT on future tables of app")
	g.Exact, g.Absent = false, true
	quiet(h, g)
	g.Schema = "*"
	warns(h, g, "eve still gets INSERT on future tables of app from the defaults for the schema public")
}

func TestOtherGrantor(t *testing.T) {
	h, l := serverWith(t, `CREATE ROLE lead; CREATE ROLE deputy IN ROLE lead; CREATE ROLE bob; CREATE TABLE t (i int); CREATE SCHEMA s;
GRANT SELECT, UPDATE ON t TO lead WITH GRANT OPTION; GRANT USAGE ON SCHEMA s TO lead WITH GRANT OPTION; GRANT SELECT, INSERT ON t TO bob;
SET ROLE lead; GRANT SELECT, UPDATE (i) ON t TO bob; GRANT USAGE ON SCHEMA s TO bob WITH GRANT OPTION`)
	bob, as := []string{"bob"}, func(role string) Login {
		other := l
		other.Parameters = map[string]string{"options": "-c role=" + role}
		return other
	}
	const stuck = "cannot revoke SELECT on public.t from bob (granted by lead)"
	g := Grant{Roles: bob, Privileges: []string{"SELECT"}, Objects: []string{"t"}, Absent: true, Login: l}
	wantHint(t, h.Refuses(g, stuck), "SET ROLE")
	h.Refuses(Grant{Roles: bob, Objects: g.Objects, Exact: true, Login: l}, stuck)
	warns(h, Grant{Roles: bob, Privileges: []string{"UPDATE"}, Objects: g.Objects, Absent: true, Login: l}, "public.t.i (granted by lead)")

	usage := Grant{Roles: bob, Privileges: []string{"USAGE"}, On: Schemas, Objects: []string{"s"}, Exact: true, Login: l}
	quiet(h, usage)
	h.InSync(usage)
	usage.GrantOption = new(false)
	h.Refuses(usage, "the grant option for USAGE on s from bob (granted by lead)")
	usage.Login = as("deputy")
	h.Changes(usage, "grantable")

	g.Login = as("lead")
	h.Refuses(g, "(granted by postgres)")
	h.Prints(l.Script("REVOKE SELECT ON t FROM bob"), "")
	h.Changes(g, "INSERT, SELECT -> bob on public.t: INSERT")

	h.Prints(l.Script("CREATE ROLE team; GRANT team TO lead WITH ADMIN OPTION; SET ROLE lead; GRANT team TO bob"), "")
	g = Grant{Roles: bob, On: Roles, Objects: []string{"team"}, Absent: true, Login: l}
	if h.Run(l.Script("SELECT current_setting('server_version_num')::int >= 160000")).Stdout == "t\n" {
		h.Refuses(g, "on team from bob (granted by lead)")
		g.Login = as("lead")
	}
	h.Changes(g, "none")
}
