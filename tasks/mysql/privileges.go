package mysql

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

const (
	all         = "ALL PRIVILEGES"
	grantOption = "GRANT OPTION"
	global      = "*.*"
)

// grant is one privilege, on one column at most, as it is spelled in statements.
type grant struct{ on, privilege string }

func (g grant) String() string { return bare(g.privilege + " on " + g.on) }

type grants map[grant]bool

func (g grants) sorted() []grant {
	return slices.SortedFunc(maps.Keys(g), func(a, b grant) int {
		return cmp.Or(cmp.Compare(a.on, b.on), cmp.Compare(a.privilege, b.privilege))
	})
}

func (g grants) targets() (targets []string) {
	for one := range g {
		targets = append(targets, one.on)
	}
	slices.Sort(targets)
	return slices.Compact(targets)
}

func (g grants) on(target string) (privileges []string) {
	for one := range g {
		if one.on == target {
			privileges = append(privileges, one.privilege)
		}
	}
	slices.Sort(privileges)
	return privileges
}

func (g grants) list(target string) string { return strings.Join(g.on(target), ", ") }

// includes reports whether a privilege is among these, by its name or as a part of ALL.
func (g grants) includes(one grant) bool {
	return g[one] || g[grant{one.on, all}] && one.privilege != grantOption
}

// bare returns names as messages show them.
func bare(names string) string { return strings.ReplaceAll(names, "`", "") }

const quoted = "`(?:[^`]|``)+`"

var (
	targetForm    = lazyregexp.New(`^(?i:(PROCEDURE|FUNCTION|PACKAGE BODY|PACKAGE) +)?(` + quoted + "|[^`]+)\\.(" + quoted + "|[^`.]+)$")
	privilegeForm = lazyregexp.New(`^\s*([A-Za-z][\w ]*?)\s*(?:\(((?:` + quoted + "|[^`()])+)\\))?\\s*(?:,|$)")
	columnForm    = lazyregexp.New(quoted + "|[^`,\\s]+")
	shownForm     = lazyregexp.New("^((?:" + quoted + "|[^`])+?) ON ((?:" + quoted + "|[^`])+?) (?:TO|FROM) (.*)")
	withGrant     = lazyregexp.New(` WITH GRANT OPTION\b[\w .]*$`)
)

func requote(name string) string {
	if name == "*" || strings.HasPrefix(name, "`") {
		return name
	}
	return identifier(name)
}

// add adds a list of privileges with commas between them.
func (g grants) add(target, list string) error {
	m := targetForm().FindStringSubmatch(target)
	if m == nil {
		return fmt.Errorf("privileges cannot be on %q; use *.*, database.* or database.table", target)
	}
	if m[1] != "" {
		m[3] = strings.ToLower(m[3]) // the names of routines ignore case
	}
	on := strings.TrimSpace(strings.ToUpper(m[1]) + " " + requote(m[2]) + "." + requote(m[3]))
	for list != "" {
		p := privilegeForm().FindStringSubmatch(list)
		if p == nil {
			return fmt.Errorf("%q is not a valid privilege", list)
		}
		list = list[len(p[0]):]
		name := strings.ToUpper(strings.Join(strings.Fields(p[1]), " "))
		name = cmp.Or(map[string]string{"ALL": all, "GRANT": grantOption}[name], name)
		for _, column := range columnForm().FindAllString(p[2], -1) {
			g[grant{on, name + " (" + strings.ToLower(requote(column)) + ")"}] = true
		}
		if p[2] == "" && name != "USAGE" {
			g[grant{on, name}] = true
		}
	}
	return nil
}

func parseGrants(given map[string][]string) (grants, error) {
	g := grants{}
	for _, target := range slices.Sorted(maps.Keys(given)) {
		if err := g.add(target, strings.Join(given[target], ",")); err != nil {
			return nil, err
		}
	}
	return g, nil
}

// parseShown reads the lines of SHOW GRANTS that start with GRANT, or with REVOKE, without that word.
func parseShown(lines []string) (grants, error) {
	g := grants{}
	for _, line := range lines {
		m := shownForm().FindStringSubmatch(line)
		if m == nil || m[1] == "PROXY" || strings.HasSuffix(m[3], "PUBLIC") {
			continue // a role, or not this account's own
		}
		if withGrant().MatchString(m[3]) {
			m[1] += "," + grantOption
		}
		if err := g.add(m[2], m[1]); err != nil {
			return nil, fmt.Errorf("reading the grants: %w", err)
		}
	}
	return g, nil
}

// covered reports whether ALL includes a privilege on the same target.
func covered(privilege string) bool {
	return privilege != all && privilege != grantOption && !strings.Contains(privilege, "(")
}

func without(list []string, unwanted ...string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(unwanted, s) })
}

func only(list []string, keep func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return !keep(s) })
}
