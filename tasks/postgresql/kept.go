package postgresql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// keptEntry is an unwanted privilege or grant option that revoking on the object may miss.
type keptEntry struct {
	entry
	Place   string // a column, or the scope of other defaults; empty means the object itself
	Grantor string // set if the login cannot act as that role
}

// otherGrantor returns the condition that REVOKE cannot act as the grantor of an entry.
func otherGrantor(owner string) string {
	return "CASE WHEN (SELECT rolsuper OR oid = " + owner + " FROM pg_roles WHERE rolname = current_user) THEN grantor <> " + owner +
		" ELSE NOT pg_has_role(grantor, 'USAGE') END"
}

// entries turns a query for access control lists and their places into one for [Grant.kept].
func entries(lists, other string) string {
	return "SELECT a.*, place, " + other + " AS other FROM (" + lists + ") l(acl, place), aclexplode(nullif(acl, '{}')) a"
}

// memberships is like entries, for the members of a role. Their grantor matters from
// PostgreSQL 16 on, where superusers act as the first one, whose OID is 10.
func memberships() string {
	return "SELECT grantor, member AS grantee, '" + member + "'::text AS privilege_type, admin_option AS is_grantable, NULL::text AS place, " +
		"current_setting('server_version_num')::int >= 160000 AND " + otherGrantor("10") + " AS other FROM pg_auth_members WHERE roleid = o.oid"
}

// kept returns the column for [keptEntry]. It is NULL unless there is something to report, so
// that unrelated grants do not invalidate a saved plan.
func (g Grant) kept(entries string) string {
	named := "privilege_type = ANY (" + array(g.privileges(strings.Fields(g.kind().catalog().privileges))) + ")"
	roles := make([]string, len(g.Roles))
	for i, role := range g.Roles {
		roles[i] = grantee(role)
	}
	return fmt.Sprintf(`(SELECT json_agg(k ORDER BY k) FROM (SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee) END AS role,
  privilege_type AS privilege, place, is_grantable AS option, CASE WHEN other THEN pg_get_userbyid(grantor) END AS grantor FROM (%s) e
  WHERE (other OR place IS NOT NULL) AND CASE WHEN %s THEN %t OR is_grantable AND %t ELSE %t END) k WHERE role = ANY (%s)) AS kept`,
		entries, named, g.Absent, g.GrantOption != nil && !*g.GrantOption, g.Exact, array(roles))
}

// revocable returns Held without the unwanted entries of other grantors.
func (o object) revocable() []entry {
	held := slices.Clone(o.Held)
	for _, k := range o.Kept {
		i := slices.Index(held, k.entry)
		if i >= 0 && k.Place == "" {
			held = slices.Delete(held, i, i+1)
		}
	}
	return held
}

// review reports what the roles keep. Grants on columns and other defaults may be deliberate, so
// they only cause a warning.
func (g Grant) review(s grantState) (warnings string, err error) {
	var stuck, kept []string
	wants := g.desired(nil, s.All)
	for _, o := range s.Objects {
		for _, k := range o.Kept {
			what := k.Privilege
			_, wanted := wants[what]
			if wanted {
				what = "the grant option for " + what
			}
			revoked := func(e entry) bool { return e.Role == k.Role && e.Privilege == k.Privilege && (e.Option || !wanted) }
			switch {
			case k.Place == "":
				stuck = append(stuck, fmt.Sprintf("%s on %s from %s (granted by %s)", what, o.SQL, k.Role, k.Grantor))
			case g.Future:
				kept = append(kept, fmt.Sprintf("%s still gets %s on future %ss of %s from the defaults for %s", k.Role, what, g.kind(), o.SQL, k.Place))
			case k.Grantor != "":
				kept = append(kept, fmt.Sprintf("%s keeps %s on the column %s.%s (granted by %s)", k.Role, what, o.SQL, k.Place, k.Grantor))
			case !slices.ContainsFunc(o.revocable(), revoked): // or else it goes with that on the table
				kept = append(kept, fmt.Sprintf("%s keeps %s on the column %s.%s", k.Role, what, o.SQL, k.Place))
			}
		}
	}
	if stuck != nil {
		err = obstacle{"the login cannot revoke " + abridge(stuck), "only the grantor can: log in as that role, or revoke in a Statement after SET ROLE"}
	}
	if kept == nil {
		return "", err
	}
	remedy := "a Statement"
	if g.everywhere() {
		remedy = "a Grant for that Schema"
	} else if g.Future {
		remedy = `a Grant with Schema "*"`
	}
	return warning.DatabasePrivilege.Labelf("%s; if that is not intended, revoke it with %s", abridge(kept), remedy), err
}

// abridge keeps a message short, since a schema may have thousands of columns.
func abridge(items []string) string {
	const most = 5
	if len(items) > most {
		return fmt.Sprintf("%s, and %d more", strings.Join(items[:most], ", "), len(items)-most)
	}
	return strings.Join(items, ", ")
}
