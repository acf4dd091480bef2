package project

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// taskFile returns the tasks of a file. The path is "" if it was not found.
func (ld *load) taskFile(path string, at value.Place, s scope) []*Task {
	if path == "" || !ld.enter(path, at) {
		return nil
	}
	defer ld.leave()
	if ld.sizes != nil {
		key, before := sized{path: path}, ld.size
		if s.role != nil {
			key.role = s.role.Dir
		}
		if size, counted := ld.sizes[key]; counted {
			ld.size += size
			return nil
		}
		defer func() { ld.sizes[key] = ld.size - before }()
	}
	return ld.tasks("a file of tasks", ld.read(path), s)
}

func (ld *load) tasks(what string, list value.Node, s scope) (all []*Task) {
	for _, n := range ld.list(what, list) {
		if !ld.count(n.Place) || !ld.is(value.Mapping, "a task", n) {
			continue
		}
		if has(n, "block") || has(n, "rescue") || has(n, "always") {
			all = append(all, ld.block(n, s))
		} else if t := ld.task(n, s); t != nil {
			all = append(all, t)
		}
	}
	return slices.Clip(all)
}

func (ld *load) block(n value.Node, s scope) *Task {
	t := &Task{Keywords: Keywords{Place: n.Place}, Block: &Block{}}
	f := ld.blockFields(&t.Keywords, &s)
	f["block"], f["rescue"], f["always"] = elsewhere, elsewhere, elsewhere
	ld.only("a block", n, f)
	if !has(n, "block") {
		ld.fail(n.Place, "rescue and always need a block")
	}
	s = s.within(t)
	t.Block.Tasks = ld.tasks("block", get(n, "block"), s)
	t.Block.Rescue = ld.tasks("rescue", get(n, "rescue"), s)
	t.Block.Always = ld.tasks("always", get(n, "always"), s)
	return t
}

// task returns a call or an import, or nil after an error.
func (ld *load) task(n value.Node, s scope) *Task {
	t := &Task{Keywords: Keywords{Place: n.Place}}
	f := ld.blockFields(&t.Keywords, &s)
	f["changed_when"], f["failed_when"], f["until"] = ld.conditions(&t.ChangedWhen), ld.conditions(&t.FailedWhen), ld.conditions(&t.Until)
	f["register"], f["retries"], f["delay"], f["async"], f["poll"] = &t.Register, &t.Retries, &t.Delay, &t.Async, &t.Poll
	f["args"], f["loop"], f["loop_control"] = elsewhere, elsewhere, elsewhere
	if s.handlers {
		f["listen"] = &t.Listen
	}
	if has(n, "include") {
		f["static"] = elsewhere
	}
	actions := slices.DeleteFunc(f.fill(n), func(e value.Entry) bool { return strings.HasPrefix(e.Key, "with_") })
	action, ok := ld.oneAction(n, actions, f)
	if !ok || !ld.call(t, action, get(n, "args")) {
		return nil
	}
	t.Loop, t.Collections = ld.loop(n), s.collections
	if t.Module == "import_tasks" || t.Module == "import_role" {
		for _, key := range []string{"register", "changed_when", "failed_when", "until", "retries", "delay", "async", "poll", "listen"} {
			if has(n, key) {
				ld.warn(warning.IgnoredSetting.Labelf("%s: %s has no effect on %s, as in Ansible", get(n, key).Place, key, t.Module))
			}
		}
	}
	switch t.Module {
	case "include":
		return ld.oldInclude(t, n, s)
	case "import_tasks":
		return ld.importTasks(t, s)
	case "import_role":
		return ld.importRole(t, s)
	case "include_tasks", "include_role":
		ld.dynamic(t, without(n, action.Key), s)
	case "import_playbook":
		ld.fail(n.Place, "import_playbook belongs among the plays, not among the tasks")
	}
	return t
}

// oneAction returns the only key of a task that is not a keyword.
func (ld *load) oneAction(task value.Node, others []value.Entry, f fields) (value.Entry, bool) {
	if len(others) == 1 {
		return others[0], true
	}
	if len(others) == 0 {
		ld.fail(task.Place, "the task names no module")
		return value.Entry{}, false
	}
	if has(task, "hosts") {
		ld.fail(task.Place, "this is a play, where a task is expected")
		return value.Entry{}, false
	}
	var modules []string
	typos := false
	for _, e := range others {
		if hint := f.hint(e.Key); hint != "" {
			ld.fail(e.Place, "%q is not a keyword of a task%s", e.Key, hint)
			typos = true
		} else if e.Key == "listen" {
			ld.fail(e.Place, "only a handler can listen")
			typos = true
		} else {
			modules = append(modules, fmt.Sprintf("%q", e.Key))
		}
	}
	if len(modules) > 1 || !typos {
		ld.fail(task.Place, "a task calls one module, but %s are not keywords; arguments are indented below their module", strings.Join(modules, " and "))
	}
	return value.Entry{}, false
}

func (ld *load) loop(task value.Node) (loop *Loop) {
	for _, e := range task.Pairs {
		lookup, with := strings.CutPrefix(e.Key, "with_")
		switch {
		case !with && (e.Key != "loop" || e.Value.Kind == value.Null):
		case loop != nil:
			ld.fail(e.Place, "a task can have only one loop")
		case e.Value.Kind == value.Null || lookup == "":
			ld.fail(e.Place, "%s needs a lookup and a value", e.Key)
		case with:
			loop = &Loop{Items: e.Value, Lookup: lookup}
		default:
			loop = &Loop{Items: e.Value}
		}
	}
	if control := get(task, "loop_control"); control.Kind != value.Null {
		l := cmp.Or(loop, &Loop{})
		ld.only("loop_control", control, fields{
			"loop_var": &l.Var, "index_var": &l.IndexVar, "label": &l.Label, "pause": &l.Pause,
			"extended": &l.Extended, "extended_allitems": &l.ExtendedAllItems, "break_when": ld.conditions(&l.BreakWhen),
		})
	}
	return loop
}
