package convert

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Role converts the role in a directory. The error lists all that cannot be converted.
func Role(dir string, o Options) (*Package, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	play := &project.Play{Dir: filepath.Dir(dir)}
	loaded, err := o.Loader.Role(dir, project.RoleOptions{}, project.Origin{Play: play})
	if err != nil {
		return nil, err
	}
	role, tasks := loaded.Tasks[0].Role, loaded.Tasks[0].Block.Tasks
	p := newPackage(dir, o)
	if len(p.files("tasks")) == 0 {
		return nil, fmt.Errorf("%s has no tasks to convert", o.Loader.Shown(dir))
	}
	u := p.newUnit("Role", project.Origin{Play: play, Role: role})
	u.tasks = tasks[len(role.Dependencies):]
	u.define(role.Defaults, false)
	u.define(role.Vars, true)
	if len(u.tasks) > 0 && u.tasks[0].Module == "validate_argument_spec" && filepath.Base(filepath.Dir(u.tasks[0].Place.File)) == "meta" {
		u.spec, _ = u.tasks[0].Args[0].Get("argument_spec")
		p.notes = append(p.notes, Note{u.tasks[0].Place, Differs, "a playbook still validates the role's arguments, but a Go recipe does not"})
		u.tasks = u.tasks[1:]
	}
	for _, h := range loaded.Handlers {
		if h.Role == role && !slices.ContainsFunc(h.Block.Tasks, func(t *project.Task) bool { return t.Role != nil }) {
			u.addHandlers(h.Block.Tasks, nil, nil)
		}
	}
	for _, dependency := range tasks[:len(role.Dependencies)] {
		p.notes = append(p.notes, Note{dependency.Place, Differs, "a playbook still runs the dependency " + dependency.Role.Name + " first, but a Go recipe must do so itself"})
	}
	if err := u.convert(); err != nil {
		return nil, err
	}
	u.noteEntryPoints()
	return p.finish("role", filepath.Base(dir), u.roleTest())
}

// noteEntryPoints notes the files of tasks that the role never includes, and that only tasks_from can name.
func (u *unit) noteEntryPoints() {
	reached := map[string]bool{}
	u.within(func(t *project.Task) { reached[u.relative(t.Place.File)] = true }, slices.Concat(u.tasks, u.handlers)...)
	for _, file := range u.files("tasks") {
		if reached[file] || isMain(file) {
			continue
		}
		if tasks, err := u.load(file); err == nil && len(tasks) > 0 && !reached[u.relative(tasks[0].Place.File)] {
			u.notes = append(u.notes, Note{tasks[0].Place, Differs, "the role does not include this file, so it is not converted, and tasks_from cannot run it"})
		}
	}
}

// written returns a task as it is in its file.
func (p *pkg) written(t *project.Task) (value.Node, error) {
	if n, ok := p.made[t]; ok {
		return n, nil
	}
	if p.taskLines[t.Place.File] == nil {
		root, err := p.loader.File(t.Place.File)
		if err != nil {
			return root, err
		}
		p.taskLines[t.Place.File] = tasksByLine(root)
	}
	found := p.taskLines[t.Place.File][t.Place.Line]
	if len(found) != 1 {
		return value.Node{}, t.Place.Errorf("several tasks start on this line; put each on its own")
	}
	p.made[t] = found[0]
	return found[0], nil
}

// tasksByLine returns the different tasks that start on each line of a file.
func tasksByLine(root value.Node) map[int][]value.Node {
	found := map[int][]value.Node{}
	var search func(list value.Node)
	search = func(list value.Node) {
		for _, n := range list.Items {
			if line := n.Place.Line; !slices.ContainsFunc(found[line], n.Same) {
				found[line] = append(found[line], n)
			}
			for key := range strings.FieldsSeq("block rescue always pre_tasks tasks post_tasks handlers") {
				inner, _ := n.Get(key)
				search(inner)
			}
		}
	}
	search(root)
	return found
}
