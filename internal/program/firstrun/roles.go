package firstrun

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/postgresql"
)

// roles is what a run has done to the roles of a machine's PostgreSQL servers. They are apart from its accounts, since
// the server's own package and service come first, and bring no roles but the standard ones.
type roles struct {
	first    map[string]*Step // to use a role of each name on any server, since two logins may lead to one; nil if that may have existed
	packages []string
	unknown  bool // any role may exist by now
}

// assume notes a task that may have run before the first run.
func (r *roles) assume(d declaration) {
	for _, role := range d.roles() {
		delete(r.first, role.Name)
	}
	if d.mayCreateRoles() {
		clear(r.first)
	}
	r.note(d, nil)
}

// note takes the step that counts as the first use of a task's roles, or nil if those may have existed.
func (r *roles) note(d declaration, first *Step) {
	if r.unknown {
		return
	}
	for _, role := range d.roles() {
		_, used := r.first[role.Name]
		switch {
		case used:
		case r.mayLack(role):
			r.first[role.Name] = first
		default:
			r.first[role.Name] = nil
		}
	}
	for _, altered := range d.Alters {
		if altered.Kind == effect.Package && !slices.Contains(r.packages, altered.Name) {
			r.packages = append(r.packages, altered.Name)
		}
	}
	r.unknown = d.mayCreateRoles()
}

// isLocal is false if a login may lead to another machine, where other hosts may have created roles, or to a server that
// the title of its task does not name.
func isLocal(l postgresql.Login) bool {
	return !effect.IsOtherMachine(l.Host) && len(l.Parameters) == 0 && len(l.Defaults) == 0
}

// mayLack is false for a standard role, that of the login, and one that a package may have made for its own database.
func (r *roles) mayLack(role postgresql.Role) bool {
	if !isLocal(role.Login) {
		return false
	}
	isOwnPackage := func(name string) bool { return strings.HasPrefix(name, role.Name) }
	return role.Name != "postgres" && !strings.HasPrefix(role.Name, "pg_") && role.Name != role.Login.User && !slices.ContainsFunc(r.packages, isOwnPackage)
}

// findEarlyUse returns an error if an earlier step has needed the role that a later one has created.
func (r *roles) findEarlyUse(later declaration, created bool) error {
	role, isRole := later.step.Task.(postgresql.Role)
	if !isRole || !created || !isLocal(role.Login) {
		return nil
	}
	earlier := r.first[role.Name]
	if earlier == nil || earlier.MayFail || earlier.Host != later.step.Host {
		return nil
	}
	_, isSame := earlier.Task.(postgresql.Role)
	isOnServer := func(needed postgresql.Role) bool { return needed.String() == role.String() }
	if isSame || !slices.ContainsFunc(declare(earlier).roles(), isOnServer) {
		return nil
	}
	return tooEarly(earlier, "the postgresql role "+role.Name, later.step)
}

// roles returns those that the task manages, or fails without.
func (d declaration) roles() (all []postgresql.Role) {
	switch t := d.step.Task.(type) {
	case postgresql.Role:
		all = append(all, t)
	case postgresql.Database:
		if t.Owner != "" && !t.Absent {
			all = append(all, postgresql.Role{Name: t.Owner, Login: t.Login})
		}
	case postgresql.Grant:
		for _, name := range t.Roles {
			all = append(all, postgresql.Role{Name: name, Login: t.Login})
		}
	}
	return all
}

// mayCreateRoles reports whether the task may create roles that it does not name.
func (d declaration) mayCreateRoles() bool {
	_, isStatement := d.step.Task.(postgresql.Statement)
	return isStatement || d.mayDoAnything()
}
