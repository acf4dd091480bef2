package mysql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// widerError says that the account would keep a privilege of Revokes through a wider grant.
type widerError struct{ unwanted, wider grant }

func (e widerError) Error() string {
	return fmt.Sprintf("cannot revoke %s, because the account would keep it through %s", e.unwanted, e.wider)
}

func (widerError) Hint() string {
	return "revoke the wider privilege, and grant it on the databases, tables or columns that need it"
}

// WiderGrant lets callers outside tasks recognize the error.
func (widerError) WiderGrant() {}

// review reports what revoking on the exact targets leaves: a wider grant as an error, and a
// narrower one that is not in Grants as a warning. Either may be needed, so neither is revoked.
// The restrictions are MySQL's partial revokes.
func (g goal) review(name string, restrictions grants) (warnings string, err error) {
	kept := grants{}
	for _, on := range g.wants.targets() {
		for _, privilege := range g.result(on) {
			kept[grant{on, privilege}] = true
		}
	}
	sorted := kept.sorted()
	var both, narrower []string
	for _, one := range g.given.sorted() {
		if g.unwanted.includes(one) {
			both = append(both, one.String())
		}
	}
	for _, unwanted := range g.unwanted.sorted() {
		for _, one := range sorted {
			if g.gives(one, unwanted, restrictions) {
				return "", widerError{unwanted, one}
			}
			if len(g.server.shared(unwanted, one)) > 0 && !g.asksFor(one) {
				narrower = append(narrower, one.String())
			}
		}
	}
	var texts []string
	if both != nil {
		texts = append(texts, warning.DatabasePrivilege.Labelf("%s does not get %s, which is in both Grants and Revokes; remove it from one, or set Exact to revoke only the rest", name, strings.Join(both, ", ")))
	}
	if narrower != nil {
		slices.Sort(narrower)
		texts = append(texts, warning.DatabasePrivilege.Labelf("%s keeps %s, because Revokes does not reach narrower targets; add that to Revokes, or to Grants if it is meant to stay",
			name, strings.Join(slices.Compact(narrower), ", ")))
	}
	return warning.Join(texts...), nil
}

// asksFor reports whether Grants has a privilege, on its target or a wider one.
func (g goal) asksFor(one grant) bool {
	return slices.ContainsFunc(g.given.sorted(), func(given grant) bool {
		return len(g.server.shared(given, one)) > 0 && (one.privilege != all || given.privilege == all)
	})
}

// gives reports whether the server would allow something unwanted because of a grant.
func (g goal) gives(wide, unwanted grant, restrictions grants) bool {
	names := g.server.shared(wide, unwanted)
	if len(names) == 0 {
		return false
	}
	if wide.on == global {
		database, _ := split(unwanted.on)
		return slices.ContainsFunc(names, func(name string) bool { return !restrictions.includes(grant{database + ".*", name}) })
	}
	// Of the patterns that match a database, the server uses only the most specific.
	return !slices.ContainsFunc(g.wants.targets(), func(other string) bool {
		return other != wide.on && strings.HasSuffix(other, ".*") && g.server.contains(wide.on, other) && g.server.reaches(other, unwanted.on)
	})
}

// shared returns the names of the privileges in narrow that wide includes.
func (s server) shared(wide, narrow grant) []string {
	name, _, _ := strings.Cut(narrow.privilege, " (")
	names := []string{name}
	if name == all && s.allOn(narrow.on) != nil {
		names = s.allOn(narrow.on)
	}
	names = only(names, func(name string) bool {
		return wide.privilege == name || wide.privilege == narrow.privilege || wide.privilege == all && name != grantOption
	})
	if len(names) == 0 || !s.reaches(wide.on, narrow.on) {
		return nil
	}
	return names
}
