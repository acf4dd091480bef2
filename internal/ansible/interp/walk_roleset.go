package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
)

// roleSet is the roles that a host has met in a play. Lookaheads share its lists, so they are never
// changed in place; see [extend].
type roleSet struct {
	public   []*project.Role // all tasks of the play see their variables
	included []*project.Role // by include_role, public or not
	finished []string        // the [project.Role.Key] of each role that has run, so that it is not repeated
	handled  []string        // the key of each role of which a handler has run
}

// include adds the roles of a dynamic include.
func (rs *roleSet) include(roles []*project.Role, public bool) {
	for _, r := range roles {
		if !slices.Contains(rs.included, r) {
			rs.included = extend(rs.included, r)
		}
	}
	if public {
		rs.publish(roles)
	}
}

// publish lets all later tasks see the variables of some roles.
func (rs *roleSet) publish(roles []*project.Role) {
	for _, r := range roles {
		if !slices.Contains(rs.public, r) {
			rs.public = extend(rs.public, r)
		}
	}
}

// all returns the roles of the play, and then those that the host has included so far.
func (rs *roleSet) all() []*project.Role {
	static := slices.DeleteFunc(slices.Clone(rs.public), func(r *project.Role) bool { return slices.Contains(rs.included, r) })
	return append(static, rs.included...)
}

// filter returns the roles that others depend on or, if dependencies is false, the rest.
func (rs *roleSet) filter(dependencies bool) []*project.Role {
	all := rs.all()
	return slices.DeleteFunc(slices.Clone(all), func(r *project.Role) bool {
		isDependency := slices.ContainsFunc(all, func(other *project.Role) bool { return slices.Contains(other.Dependencies, r) })
		return isDependency != dependencies
	})
}

// onlyRoles returns a role's tasks with an empty block in place of each call, which leaves its
// dependencies and its imports at their positions.
func onlyRoles(tasks []*project.Task) (rest []*project.Task) {
	for _, t := range tasks {
		switch b := t.Block; {
		case b == nil:
			t = &project.Task{Block: &project.Block{}}
		case t.Role == nil:
			t = new(*t)
			t.Block = &project.Block{Tasks: onlyRoles(b.Tasks), Rescue: onlyRoles(b.Rescue), Always: onlyRoles(b.Always), Imported: b.Imported}
		}
		rest = append(rest, t)
	}
	return rest
}
