package project

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// ownArgs merges the arguments of an import or an include, leaving out templates of them.
func ownArgs(t *Task) value.Node {
	all := new(mapping(t.Place))
	for _, n := range t.Args {
		all = overlay(all, &n)
	}
	return *all
}

// Target returns the file or the role that a call of include_tasks or include_role names. It
// is null if only a template of all arguments does.
func (t *Task) Target() value.Node {
	args := ownArgs(t)
	for _, key := range []string{FreeForm, "file", "name", "role"} {
		if n := get(args, key); n.Kind != value.Null {
			return n
		}
	}
	return value.Node{Place: t.Place}
}

// RoleOptions returns the options of a call of include_role, and whether they are all constant.
func (t *Task) RoleOptions() (o RoleOptions, constant bool) {
	constant = !slices.ContainsFunc(t.Args, value.Node.IsTemplate)
	o = roleOptions(ownArgs(t), func(_ string, n value.Node) string {
		constant = constant && !n.IsTemplate()
		return n.Text
	})
	return o, constant
}

func roleOptions(args value.Node, evaluate func(key string, n value.Node) string) RoleOptions {
	text := func(key string) string {
		if n := get(args, key); n.Text != "" {
			return evaluate(key, n)
		}
		return ""
	}
	return RoleOptions{
		TasksFrom: text("tasks_from"), VarsFrom: text("vars_from"), DefaultsFrom: text("defaults_from"), HandlersFrom: text("handlers_from"),
		NoDuplicates: isFalse(text("allow_duplicates")), NoValidation: isFalse(text("rolespec_validate")),
	}
}

func isFalse(text string) bool {
	b, ok := value.ParseBool(text)
	return ok && !b
}

// checkArgs refuses what an import or an include does not take, and reports whether it has
// its target.
func (ld *load) checkArgs(t *Task, s scope) bool {
	static, names := strings.HasPrefix(t.Module, "import_"), []string{FreeForm, "file"}
	if strings.HasSuffix(t.Module, "_role") {
		names = []string{"name", "role", "tasks_from", "vars_from", "defaults_from", "handlers_from", "allow_duplicates", "rolespec_validate", "public"}
		if s.handlers {
			ld.fail(t.Place, "%s cannot be a handler", t.Module)
			return false
		}
	}
	known := fields{}
	for _, name := range names {
		known[name] = elsewhere
	}
	if !static {
		known["apply"] = elsewhere
	}
	if t.Module == "include_role" {
		known["rescuable"] = elsewhere
	}
	others := known.fill(ownArgs(t))
	for _, e := range others {
		if e.Key == FreeForm {
			ld.fail(e.Place, "%s takes the role as its argument name", t.Module)
		} else {
			ld.fail(e.Place, "%s has no argument %q%s", t.Module, e.Key, known.hint(e.Key))
		}
	}
	if static && t.Loop != nil {
		ld.fail(t.Place, "%s cannot loop; use %s", t.Module, strings.Replace(t.Module, "import", "include", 1))
	}
	if t.Target().Kind == value.Null && len(others) == 0 && (static || !slices.ContainsFunc(t.Args, value.Node.IsTemplate)) {
		ld.fail(t.Place, "%s names nothing to include", t.Module)
	}
	return t.Target().Kind != value.Null
}

func (ld *load) importTasks(call *Task, s scope) *Task {
	if !ld.checkArgs(call, s) {
		return nil
	}
	t := &Task{Keywords: call.Keywords, Block: &Block{Imported: true}}
	s = s.within(t)
	if name := ld.name("the file of import_tasks", call.Target(), s); name != "" {
		t.Block.Tasks = ld.taskFile(ld.findTasks(name, t.Place, t.Place.File, true, s), t.Place, s)
	}
	return t
}

func (ld *load) importRole(call *Task, s scope) *Task {
	if !ld.checkArgs(call, s) {
		return nil
	}
	ld.unfoldRole(call, &call.Keywords, s)
	t, args := &Task{Keywords: call.Keywords}, ownArgs(call)
	evaluate := func(key string, n value.Node) string { return ld.name("the "+key+" of import_role", n, s.within(t)) }
	u := use{name: evaluate("name", call.Target()), RoleOptions: roleOptions(args, evaluate), included: true, private: ld.o.PrivateVars}
	if public := get(args, "public"); public.Kind != value.Null {
		u.private = isFalse(evaluate("public", public))
	}
	if u.name == "" || !ld.role(t, u, s) {
		return nil
	}
	return t
}

// dynamic completes a call of include_tasks or include_role, given its keywords.
func (ld *load) dynamic(t *Task, keywords value.Node, s scope) {
	own := []string{"args", "collections", "debugger", "ignore_errors", "listen", "loop", "loop_control", "name", "no_log", "register", "run_once", "tags", "timeout", "vars", "when"}
	for _, e := range without(keywords, own...).Pairs {
		if !strings.HasPrefix(e.Key, "with_") {
			ld.fail(e.Place, "%q is not a keyword of %s; put it under apply, or on a block around the task", e.Key, t.Module)
		}
	}
	ld.checkArgs(t, s)
	if apply := get(ownArgs(t), "apply"); apply.Kind != value.Null {
		t.Apply = &Keywords{Place: apply.Place}
		ld.only("apply", apply, ld.blockFields(t.Apply, new(s)))
	}
	for i, n := range t.Args {
		t.Args[i] = without(n, "apply")
	}
	if t.Module == "include_role" && t.Target().Kind == value.Mapping {
		t.Apply = cmp.Or(t.Apply, &Keywords{Place: t.Place})
		ld.unfoldRole(t, t.Apply, s)
	}
	// The collections of a task or a block are not among what the loader is told later.
	if name := t.Target(); t.Module == "include_role" && !name.IsTemplate() {
		if dir, collection := ld.collectionRole(name.Text, s); dir != "" && !strings.HasPrefix(name.Text, collection+".") {
			name.Text = collection + "." + name.Text
			t.setRole(name)
		}
	}
}

// oldInclude translates include, which is static where it can be, takes variables as
// arguments, and always passes its keywords on.
func (ld *load) oldInclude(t *Task, written value.Node, s scope) *Task {
	ld.warn(warning.AnsibleVersion.Labelf("%s: Ansible has removed include; use import_tasks or include_tasks", t.Place))
	args := ownArgs(t)
	file := get(args, FreeForm)
	if file.Kind == value.Null {
		file = get(args, "file")
	}
	if t.Tags == nil {
		t.Tags = ld.tags(get(args, "tags"))
	}
	if vars := without(args, FreeForm, "file", "tags"); len(vars.Pairs) > 0 {
		t.Vars = overlay(&vars, t.Vars)
	}
	t.Args = []value.Node{mapping(t.Place, value.Pair(file.Place, FreeForm, file))}
	exists := ld.firstFile(taskPaths(file.Text, t.Place.File, true, s)) != ""
	if exists && t.Loop == nil && !isFalse(get(written, "static").Text) && !s.handlers {
		t.Module = "import_tasks"
		return ld.importTasks(t, s)
	}
	t.Action, t.Module = "include_tasks", "include_tasks"
	ld.checkArgs(t, s)
	passed := t.Keywords
	passed.Name, passed.When, passed.Vars = "", nil, nil
	t.Keywords, t.Apply = Keywords{Place: t.Place, Name: t.Name, When: t.When, Tags: t.Tags, Vars: t.Vars}, &passed
	return t
}

// setRole replaces the name in a call of include_role or import_role.
func (t *Task) setRole(name value.Node) {
	for i, n := range t.Args {
		t.Args[i] = without(n, "name", "role")
	}
	t.Args = append(t.Args, mapping(t.Place, value.Pair(name.Place, "name", name)))
}

// unfoldRole rewrites a call that names its role like an entry of roles, as in {name: {role: web, port: 80}}.
// The entry's keywords are added to those that the role's tasks inherit, and its parameters to the call's variables.
func (ld *load) unfoldRole(t *Task, inherited *Keywords, s scope) {
	entry := t.Target()
	if entry.Kind != value.Mapping {
		return
	}
	name := get(entry, "role")
	if name.Kind == value.Null {
		name = get(entry, "name")
	}
	if name.Text == "" {
		ld.fail(entry.Place, "%s names nothing to include", t.Module)
	}
	t.setRole(name)

	own := Keywords{Place: inherited.Place, Name: inherited.Name}
	params := mapping(entry.Place, ld.roleFields(&own, &s).fill(without(entry, "role", "name"))...)
	all := own.Within(inherited)
	all.Vars = inherited.Vars
	*inherited = all

	vars := mapping(entry.Place)
	for _, layer := range appendSet(nil, own.Vars, t.Vars, &params) {
		for _, e := range layer.Pairs {
			vars = without(vars, e.Key)
			vars.Pairs = append(vars.Pairs, e)
		}
	}
	t.Vars = &vars
}
