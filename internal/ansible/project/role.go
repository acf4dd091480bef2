package project

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// use is a request for a role.
type use struct {
	RoleOptions
	name     string
	params   *value.Node
	included bool // by include_role or import_role
	private  bool // the play does not see its variables
}

// roleEntry returns an entry of roles or of dependencies, or nil after an error.
func (ld *load) roleEntry(n value.Node, dependency bool, s scope) *Task {
	t, name := &Task{Keywords: Keywords{Place: n.Place}}, n
	var u use
	if n.Kind == value.Mapping {
		name = get(n, "role")
		if name.Kind == value.Null {
			name = get(n, "name")
		}
		if dependency && !has(n, "role") { // the form of requirements.yml
			if name.Kind == value.Null {
				name = get(n, "src")
				name.Text = installedName(name.Text)
			}
			n = without(n, "src", "scm", "version")
		}
		if params := ld.roleFields(&t.Keywords, &s).fill(without(n, "role", "name")); len(params) > 0 {
			u.params = new(mapping(n.Place, params...))
		}
	} else if dependency && !n.IsTemplate() && (strings.Contains(n.Text, ",") || strings.Contains(n.Text, "://")) {
		name.Text = installedName(n.Text)
	}
	own, before := s, len(s.into.Public)
	own.vars = appendSet(s.vars, u.params, t.Vars)
	u.name = ld.name("a role", name, own)
	if u.name == "" || !ld.role(t, u, s) {
		return nil
	}
	for _, r := range s.into.Public[before:] {
		r.Private = r.Private || ld.o.PrivateVars && !dependency
	}
	return t
}

// installedName returns the name under which ansible-galaxy installs "SOURCE,VERSION,NAME".
func installedName(requirement string) string {
	parts := strings.Split(requirement, ",")
	if len(parts) == 3 {
		return strings.TrimSpace(parts[2])
	}
	if !strings.Contains(parts[0], "://") && !strings.Contains(parts[0], "@") {
		return parts[0]
	}
	return strings.TrimSuffix(strings.TrimSuffix(path.Base(parts[0]), ".git"), ".tar.gz")
}

// role gives a task its Role and Block, and reports whether the role was found.
func (ld *load) role(t *Task, u use, s scope) bool {
	if !ld.count(t.Place) {
		return false
	}
	r := ld.findRole(u.name, t.Place, s)
	if r == nil {
		return false
	}
	r.Dir = cmp.Or(ld.o.Replace[r.Dir], r.Dir)
	t.Role, t.Block = r, (&Block{})
	if r.Collection == "" {
		ld.o.Entered(r.Dir, false)
	}
	meta := ld.roleMeta(r)
	r.Params = u.params
	r.ByTask = u.included
	r.Go = IsGoRole(r.Dir)
	if !r.Go && ld.o.Compiled != nil && ld.o.Compiled(r.Dir) && mainTasks(r.Dir) == "" { // it would run no task
		ld.fail(t.Place, "the role %s is written in Go, but %s has no Go files; install the role's source with the program", r.Name, ld.Shown(r.Dir))
	}
	if r.Go {
		u.RoleOptions = ld.goOptions(r, u.RoleOptions, t.Place)
	} else if ignored := ld.IgnoredGo(r.Dir); ignored != "" {
		ld.warn(warning.IgnoredGoRole.Label(ignored))
	}
	r.Defaults, r.Vars = ld.roleVars(r, "defaults", u.DefaultsFrom, t.Place), ld.roleVars(r, "vars", u.VarsFrom, t.Place)
	if r.Go && ld.o.GoVariables != nil {
		defaults, vars := ld.o.GoVariables(r.Dir)
		r.Defaults, r.Vars = overlay(r.Defaults, defaults), overlay(r.Vars, vars)
	}
	r.collections = slices.Concat(texts(get(meta, "collections")), s.play.collections)
	if r.Collection != "" {
		r.collections = append([]string{r.Collection}, r.collections...)
	}
	duplicates, _ := value.ParseBool(get(meta, "allow_duplicates").Text)
	r.Key, r.Repeats = roleKey(t, u), u.included && !u.NoDuplicates || !u.included && duplicates
	s = s.within(t)
	if u.included {
		s.imports = append(slices.Clip(s.imports), t)
		s.roleHandlers = new([]*Task)
	}
	public := len(s.into.Public)
	t.Block.Tasks = ld.dependencies(r, meta, s)
	s.into.Public = append(s.into.Public, r)
	if u.private {
		s.into.Public = s.into.Public[:public]
	}
	forHandlers := s
	forHandlers.handlers = true
	handlers := ld.taskFile(ld.roleFile(r, "handlers", u.HandlersFrom, t.Place), t.Place, forHandlers)
	if r.Go {
		handlers = append(handlers, ld.standIn(r, GoHandlers))
	}
	if len(handlers) > 0 {
		*s.roleHandlers = append(*s.roleHandlers, s.nest(handlers)...)
	}
	if !u.NoValidation {
		t.Block.Tasks = append(t.Block.Tasks, ld.validation(r, meta, cmp.Or(u.TasksFrom, "main"))...)
	}
	t.Block.Tasks = append(t.Block.Tasks, ld.taskFile(ld.roleFile(r, "tasks", u.TasksFrom, t.Place), t.Place, s)...)
	if r.Go {
		t.Block.Tasks = append(t.Block.Tasks, ld.standIn(r, GoRole))
	}
	if u.included { // they follow those of the roles that its tasks import
		s.into.Handlers = append(s.into.Handlers, *s.roleHandlers...)
	}
	return true
}

func (ld *load) dependencies(r *Role, meta value.Node, s scope) (tasks []*Task) {
	entries := ld.list("dependencies", get(meta, "dependencies"))
	if len(entries) == 0 || !ld.enter(r.Dir, entries[0].Place) {
		return nil
	}
	defer ld.leave()
	for _, entry := range entries {
		if t := ld.roleEntry(entry, true, s); t != nil {
			tasks, r.Dependencies = append(tasks, t), append(r.Dependencies, t.Role)
		}
	}
	return tasks
}

// roleKey returns all that makes two uses of a role differ.
func roleKey(t *Task, u use) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%q%q%t", t.Role.Dir, []string{u.TasksFrom, u.VarsFrom, u.DefaultsFrom, u.HandlersFrom}, u.included)
	for _, part := range [][]value.Node{appendSet(nil, u.params), appendSet(nil, t.Vars), t.When, t.Tags} {
		value.Node{Kind: value.List, Items: part}.Fingerprint(&b)
	}
	return b.String()
}

// variants returns the names that a file of a role may have.
func variants(path string) []string {
	return []string{path + ".yml", path + ".yaml", path + ".json", path}
}

// roleFile returns the path of a role's file of that kind, or "". Only main may be missing.
// Variables may be a directory.
func (ld *load) roleFile(r *Role, kind, name string, at value.Place) string {
	base := filepath.Join(r.Dir, kind, cmp.Or(name, "main"))
	names := variants(base)
	if name != "" {
		names = append([]string{base}, names...)
	}
	for _, path := range names {
		if ld.isFile(path) || ld.isDir(path) && (kind == "vars" || kind == "defaults") {
			return path
		}
	}
	if name != "" && name != "main" {
		ld.fail(at, "the role %s has no %s/%s%s", r.Name, kind, name, nearestFile(base))
	}
	return ""
}

// mappingIn returns the mapping in a file, or null if the path is "" or the file is empty.
func (ld *load) mappingIn(path, what string) value.Node {
	if path == "" {
		return value.Node{}
	}
	if root := ld.read(path); root.Kind != value.Null && ld.is(value.Mapping, what, root) {
		return root
	}
	return value.Node{}
}

func (ld *load) roleMeta(r *Role) value.Node {
	meta := ld.mappingIn(ld.roleFile(r, "meta", "", value.Place{}), "the metadata of a role")
	if meta.Kind == value.Mapping {
		f := ld.common(&Keywords{}, &scope{}) // Ansible accepts these, without effect
		for _, key := range []string{"dependencies", "allow_duplicates", "galaxy_info", "argument_specs"} {
			f[key] = elsewhere
		}
		ld.only("the metadata of a role", meta, f)
	}
	return meta
}

func (ld *load) roleVars(r *Role, kind, name string, at value.Place) *value.Node {
	return ld.varsIn(ld.roleFile(r, kind, name, at), at)
}

// varsIn returns the variables of a file, or of a directory's files in the order of their names.
func (ld *load) varsIn(path string, at value.Place) (all *value.Node) {
	if !ld.isDir(path) {
		if vars := ld.mappingIn(path, "a file of variables"); vars.Kind == value.Mapping {
			return &vars
		}
		return nil
	}
	if !ld.enter(paths.Real(path), at) {
		return nil
	}
	defer ld.leave()
	entries, err := ld.readDir(path)
	if err != nil {
		ld.fail(at, "%w", err)
	}
	for _, e := range entries {
		name := e.Name()
		if name[0] != '.' && !strings.HasSuffix(name, "~") && slices.Contains(variants(""), filepath.Ext(name)) {
			all = overlay(all, ld.varsIn(filepath.Join(path, name), at))
		}
	}
	return all
}
