package interp

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// magic has the variables that describe the play and the role. It implements [vars.Task].
type magic struct {
	walker *walker
	scope  *scope
	locals *jinja.Dict
}

var _ vars.Task = magic{}

func (m magic) Moment() *vars.Moment { return m.walker.moment }

func (m magic) LoginKeywords() (remoteUser, connection *value.Node) {
	return m.scope.keywords.RemoteUser, m.scope.keywords.Connection
}

func (m magic) Keys() (keys []any, err error) {
	for _, name := range []string{
		"playbook_dir", "ansible_play_name", "ansible_diff_mode", "ansible_verbosity",
		"role_names", "ansible_role_names", "ansible_play_role_names", "ansible_dependent_role_names",
		"role_name", "ansible_role_name", "role_path", "ansible_collection_name", "ansible_parent_role_names", "ansible_parent_role_paths",
		"ansible_check_mode", "ansible_run_tags", "ansible_skip_tags", "ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts",
		"ansible_limit", "ansible_forks",
	} {
		if _, ok := m.get(name); ok {
			keys = append(keys, name)
		}
	}
	return keys, nil
}

func (m magic) Get(key any) (any, error) {
	name, _ := key.(string)
	if v, ok := m.get(name); ok {
		return v, nil
	}
	return jinja.Undefined{}, nil
}

func (m magic) get(name string) (any, bool) {
	if v, ok := m.scope.projections.get(name); ok {
		return v, true
	}
	switch w := m.walker; name {
	case "_task":
		return m.scope.progress, m.scope.progress.loops || m.scope.progress.current != nil
	case "playbook_dir":
		dir, err := filepath.Abs(w.tree.Dir)
		return dir, err == nil
	case "ansible_play_name":
		return w.Name, true
	case "ansible_delegated_vars":
		if m.scope.delegate != "" {
			return m.delegatedVars(), true
		}
	case "ansible_diff_mode":
		return w.run.options.Diff, true
	case "ansible_verbosity":
		return int64(w.run.options.Verbosity), true
	case "role_names", "ansible_play_role_names":
		return roleList(w.roles.filter(false), fullName), true
	case "ansible_dependent_role_names":
		return distinct(roleList(w.roles.filter(true), fullName)), true
	case "ansible_role_names":
		return distinct(roleList(w.roles.all(), fullName)), true
	}
	if v, ok := m.ofRole(name); ok {
		return v, true
	}
	return m.ofRun(name)
}

func (m magic) ofRole(name string) (any, bool) {
	r := m.scope.role()
	if r == nil {
		return nil, false
	}
	switch name {
	case "role_name":
		return r.Name, true
	case "ansible_role_name":
		return fullName(r), true
	case "role_path":
		return roleDir(r), true
	case "ansible_collection_name":
		if r.Collection == "" {
			return nil, true
		}
		return r.Collection, true
	case "ansible_parent_role_names", "ansible_parent_role_paths":
		parents := includers(m.scope.roles)
		if name == "ansible_parent_role_paths" {
			return roleList(parents, roleDir), len(parents) > 0
		}
		return roleList(parents, fullName), len(parents) > 0
	}
	return nil, false
}

func (m magic) ofRun(name string) (any, bool) {
	w := m.walker
	if w.driver == nil {
		return nil, false
	}
	switch name {
	case "ansible_check_mode":
		w.run.readsMode.Store(true)
		return w.driver.Check(), true
	case "ansible_limit":
		return w.driver.Limit(), w.driver.Limit() != ""
	case "ansible_forks":
		return int64(w.driver.Forks()), true
	case "ansible_run_tags":
		if len(w.filter.Tags) == 0 {
			return []any{"all"}, true
		}
		return jinja.FromGo(w.filter.Tags), true
	case "ansible_skip_tags":
		return jinja.FromGo(w.filter.SkipTags), true
	case "ansible_play_hosts_all":
		return w.batch.lists().all, true
	case "ansible_play_hosts":
		w.noteReadOfOtherHosts()
		return w.batch.lists().healthy, true
	case "ansible_play_batch", "play_hosts":
		w.noteReadOfOtherHosts()
		return w.batch.lists().batch, true
	}
	return nil, false
}

// includers returns those of nested roles that include or import the next, innermost first.
func includers(roles []*project.Role) (parents []*project.Role) {
	for i := len(roles) - 2; i >= 0; i-- {
		if !slices.Contains(roles[i].Dependencies, roles[i+1]) {
			parents = append(parents, roles[i])
		}
	}
	return parents
}

func distinct(names []any) []any {
	seen := map[any]bool{}
	return slices.DeleteFunc(names, func(name any) bool {
		again := seen[name]
		seen[name] = true
		return again
	})
}

func roleDir(r *project.Role) string {
	if dir, err := filepath.Abs(r.Dir); err == nil {
		return dir
	}
	return r.Dir
}

func roleList(roles []*project.Role, text func(*project.Role) string) []any {
	list := []any{}
	for _, r := range roles {
		list = append(list, text(r))
	}
	return list
}
