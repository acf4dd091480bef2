package convert

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// within calls visit for tasks, and for all that they hold or may include. It does not enter other roles.
func (u *unit) within(visit func(*project.Task), tasks ...*project.Task) {
	seen := map[string]bool{}
	var walk func([]*project.Task)
	walk = func(tasks []*project.Task) {
		for _, t := range tasks {
			visit(t)
			if t.Block != nil && t.Role == nil {
				walk(slices.Concat(t.Block.Tasks, t.Block.Rescue, t.Block.Always))
			}
			if t.Module != "include_tasks" {
				continue
			}
			for _, file := range cached(u.included, t, func() []string { return u.mayInclude(t) }) {
				if included, err := u.load(file); err == nil && !seen[file] {
					seen[file] = true
					walk(included)
				}
			}
		}
	}
	walk(tasks)
}

// anyWithin reports whether something holds for a task that another one holds or may include.
func (u *unit) anyWithin(outer *project.Task, holds func(*project.Task) bool) (found bool) {
	u.within(func(t *project.Task) { found = found || t != outer && holds(t) }, outer)
	return found
}

// load returns the tasks of a file, which is relative to the role.
func (u *unit) load(file string) ([]*project.Task, error) {
	included, err := u.loader.Tasks(filepath.Join(u.dir, file), u.origin)
	if err != nil {
		return nil, err
	}
	return included.Tasks, nil
}

// mayInclude returns the files that a call of include_tasks can name.
func (u *unit) mayInclude(t *project.Task) (files []string) {
	if choice, err := u.choice(context{}.withVars(t.Keywords), t, t.Target()); err == nil {
		for _, o := range choice.options {
			files = append(files, o.file)
		}
		return files
	}
	return slices.DeleteFunc(slices.Clone(u.files("tasks")), isMain)
}

func isMain(file string) bool {
	return strings.Count(file, "/") == 1 && strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)) == "main"
}

// usesWithin returns what a task reads, apart from its own conditions.
func (u *unit) usesWithin(task *project.Task) (all uses) {
	all.add(cached(u.taskUses, task, func() uses { return u.findUses(task) }))
	return all
}

func (u *unit) findUses(task *project.Task) (all uses) {
	u.within(func(t *project.Task) {
		if t != task {
			all.add(u.conditionUses(t.When...))
		}
		args := argumentsOf(t)
		all.add(u.conditionUses(slices.Concat(t.ChangedWhen, t.FailedWhen, t.Until)...))
		for _, key := range []string{"that", "var"} {
			if n, ok := args.Get(key); ok && (t.Module == "assert" || t.Module == "debug") {
				all.add(u.conditionUses(n))
			}
		}
		written, _ := u.written(t) // a task that is not found is reported where it is embedded
		for _, e := range written.Pairs {
			if !slices.Contains([]string{"when", "block", "rescue", "always"}, e.Key) {
				all.add(u.usesOf(e.Value))
			}
		}
		if src, _ := args.Get("src"); t.Module == "template" && (src.IsTemplate() || src.Text == "") {
			all.templates = append(all.templates, "*")
		} else if t.Module == "template" {
			all.templates = append(all.templates, src.Text)
		}
	}, task)
	return all
}

// argumentsOf returns the arguments of a task that are not in a template of several.
func argumentsOf(t *project.Task) (all value.Layer) {
	for _, n := range t.Args {
		for _, e := range n.Pairs {
			all.Set(e.Key, e.Value)
		}
	}
	return all
}

// setWithin returns the variables that a task is known to set, or any in it.
func (u *unit) setWithin(task *project.Task) (names []string) {
	u.within(func(t *project.Task) {
		args := argumentsOf(t)
		if t.Register != nil {
			names = append(names, t.Register.Text)
		}
		switch name, named := args.Get("name"); {
		case t.Module == "set_fact":
			for _, e := range args {
				names = append(names, e.Key)
			}
		case t.Module == "include_vars" && named:
			names = append(names, name.Text)
		case t.Module == "include_vars":
			for _, file := range u.files("vars") {
				root, _ := u.loader.File(filepath.Join(u.dir, file)) // the run reports what cannot be read
				for _, e := range root.Pairs {
					names = append(names, e.Key)
				}
			}
		}
	}, task)
	return names
}

// wordsOfRole returns the words in the files of the role that a task runs, or nil.
func (u *unit) wordsOfRole(t *project.Task) []string {
	return cached(u.roleWords, t, func() []string { return u.readRole(t) })
}

func (u *unit) readRole(t *project.Task) (words []string) {
	role := t.Role
	if options, _ := t.RoleOptions(); role == nil && !t.Target().IsTemplate() {
		if included, err := u.loader.Role(t.Target().Text, options, u.origin); err == nil {
			role = included.Tasks[0].Role
		}
	}
	if role == nil {
		return nil
	}
	for _, file := range listFiles(role.Dir, ".") {
		text, _ := os.ReadFile(filepath.Join(role.Dir, file)) // what cannot be read mentions nothing
		words = append(words, wordscan.Words(string(text))...)
	}
	slices.Sort(words)
	return slices.Compact(words)
}
