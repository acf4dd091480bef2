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
	first    map[string]*Step // to use each role, by the title of its task; nil if that may have existed
	packages []string
	unknown  bool // any role may exist by now
}

// assume notes a task that may have run before the first run.
func (r *roles) assume(d declaration) {
	for _, role := range d.roles() {
		delete(r.first, role.String())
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
		_, used := r.first[role.String()]
		if !used && r.mayLack(role) {
			r.first[role.String()] = first
		}
	}
	for _, altered := range d.Alters {
		if altered.Kind == effect.Package && !slices.Contains(r.packages, altered.Name) {
			r.packages = append(r.packages, altered.Name)
		}
	}
	r.unknown = d.mayCreateRoles()
}

// mayLack is false for a standard role, that of the login, and one that a package may have made for its own database.
func (r *roles) mayLack(role postgresql.Role) bool {
	isOwnPackage := func(name string) bool { return strings.HasPrefix(name, role.Name) }
	return role.Name != "postgres" && !strings.HasPrefix(role.Name, "pg_") && role.Name != role.Login.User && !slices.ContainsFunc(r.packages, isOwnPackage)
}

// findEarlyUse returns an error if an earlier step has needed the role that a later one has created.
func (r *roles) findEarlyUse(later declaration, created bool) error {
	role, isRole := later.step.Task.(postgresql.Role)
	if !isRole || !created {
		return nil
	}
	earlier := r.first[role.String()]
	if earlier == nil || earlier.MayFail || earlier.Host != later.step.Host {
		return nil
	}
	_, isSame := earlier.Task.(postgresql.Role)
	if isSame {
		return nil
	}
	return tooEarly(earlier, "the postgresql role "+role.Name, later.step)
}

// roles returns those that the task manages, or fails without. It leaves out a server on another machine, where other hosts
// may have created them.
func (d declaration) roles() (all []postgresql.Role) {
	if effect.Has(d.Effects, effect.Remote) {
		return nil
	}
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

// mayCreateRoles reports whether the task may create roles that it does not name. Only hrun's own are known not to.
func (d declaration) mayCreateRoles() bool {
	_, isStatement := d.step.Task.(postgresql.Statement)
	isScript := slices.ContainsFunc(d.Alters, func(r effect.Resource) bool { return r.Kind == effect.Anything || r.Kind == effect.Undeclared })
	return isStatement || isScript || !IsBuiltIn(d.step.Task)
}
