package mysql

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
)

// goal compares the privileges of an account with those that a [User] asks for.
type goal struct {
	server          server
	given, unwanted grants // Grants and Revokes
	shown           grants // as the server lists them
	has, wants      grants // in canonical form
}

func (u User) goal(s server, shown grants) goal {
	given, _ := parseGrants(u.Grants) // Validate reports the errors
	unwanted, _ := parseGrants(u.Revokes)
	g := goal{server: s, given: s.canonical(given), unwanted: s.canonical(unwanted), shown: shown, has: s.canonical(shown)}
	wants := maps.Clone(g.given)
	if !u.Exact {
		maps.Copy(wants, g.has)
	}
	maps.DeleteFunc(wants, func(one grant, _ bool) bool { return g.unwanted.includes(one) })
	g.wants = s.canonical(wants)
	return g
}

// exceptions returns what Revokes takes out of ALL on a target.
func (g goal) exceptions(on string) []string {
	if !g.wants[grant{on, all}] {
		return nil
	}
	return only(g.unwanted.on(on), covered)
}

// result returns what the account has on a target in the end. ALL with exceptions is spelled
// out, so that the account never gets those, not even for a moment.
func (g goal) result(on string) []string {
	except := g.exceptions(on)
	if len(except) == 0 {
		return g.wants.on(on)
	}
	// A newer server may have put more into ALL than allOn knows.
	list := slices.Concat(g.wants.on(on), g.server.allOn(on), only(g.shown.on(on), covered))
	slices.Sort(list)
	return without(slices.Compact(list), append(except, all)...)
}

// statements returns the SQL for a target in two parts. The first takes nothing away, and
// fails if the server rejects a privilege or the target.
func (g goal) statements(on, account string) (granting, revoking []string) {
	statement := func(verb, whom string, privileges ...string) []string {
		if len(privileges) == 0 {
			return nil
		}
		return []string{verb + " " + strings.Join(privileges, ", ") + " ON " + on + whom}
	}
	to, from := " TO "+account, " FROM "+account
	// In MySQL 8, REVOKE ALL on *.* would empty every other target too. That server lists the
	// privileges by name, and so they are revoked.
	has, wants := g.shown.on(on), g.result(on)
	gained, lost := without(wants, has...), without(has, wants...)
	switch except := g.exceptions(on); {
	case slices.Contains(wants, all):
		if !g.has[grant{on, all}] {
			granting = statement("GRANT", to, all) // ALL cannot be part of a list
		}
		gained, lost = without(gained, all), slices.DeleteFunc(lost, covered)
	case slices.Contains(has, all) && len(except) > 0:
		gained, lost = slices.DeleteFunc(gained, covered), append(without(lost, all), except...)
	}
	granting = append(granting, statement("GRANT", to, without(gained, grantOption)...)...)
	if slices.Contains(gained, grantOption) {
		granting = append(granting, statement("GRANT", to+" WITH GRANT OPTION", "USAGE")...)
	}
	// Revoking a privilege on a table also revokes it on the columns.
	surplus, again := without(lost, grantOption), only(wants, func(p string) bool {
		name, _, column := strings.Cut(p, " (")
		return column && slices.Contains(lost, name)
	})
	if slices.Contains(lost, all) {
		// What ALL stands for depends on the server, so this is the one gap.
		surplus, again = []string{all}, without(wants, grantOption)
	}
	revoking = append(statement("REVOKE", from, surplus...), statement("GRANT", to, again...)...)
	if slices.Contains(lost, grantOption) {
		revoking = append(revoking, statement("REVOKE", from, grantOption)...)
	}
	return granting, revoking
}

// planGrants adds a step for each target whose privileges differ. Nothing is revoked until
// everything is granted, so that a rejected GRANT leaves an application what it had.
func (u User) planGrants(c *tasks.Change, g goal) {
	either := maps.Clone(g.has)
	maps.Copy(either, g.wants)
	targets, granted := either.targets(), false
	for i, on := range targets {
		sql, revoking := g.statements(on, u.account())
		if len(revoking) > 0 && !granted {
			// The later steps repeat their part, so that each is complete without this one.
			for _, later := range targets[i+1:] {
				granting, _ := g.statements(later, u.account())
				sql = append(sql, granting...)
			}
			granted = true
		}
		sql = append(sql, revoking...)
		if len(sql) == 0 {
			continue
		}
		want := cmp.Or(g.wants.list(on), "none")
		if len(g.exceptions(on)) > 0 {
			want += ", except " + g.unwanted.list(on)
		}
		c.Differ("privileges on "+bare(on), cmp.Or(g.has.list(on), "none"), want, u.script(strings.Join(sql, ";\n")))
	}
}
