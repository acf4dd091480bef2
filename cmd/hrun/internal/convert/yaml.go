package convert

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/yamltext"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

func listOf(items []value.Node) value.Node { return value.Node{Kind: value.List, Items: items} }

func mappingOf(pairs ...value.Entry) value.Node { return value.Node{Kind: value.Mapping, Pairs: pairs} }

func textOf(text string) value.Node { return value.Node{Kind: value.Text, Text: text} }

// keywords returns those that are written, except for the name and the conditions.
func keywords(k project.Keywords) (all []value.Entry) {
	add := func(name string, n *value.Node) {
		if n != nil && n.Kind != value.Null {
			all = append(all, value.Pair(n.Place, name, *n))
		}
	}
	addList := func(name string, items []value.Node) {
		if len(items) == 1 && (name != "tags" || !strings.Contains(items[0].Text, ",")) { // a single text is split into tags
			add(name, &items[0])
		} else if len(items) > 0 {
			add(name, new(listOf(items)))
		}
	}
	add("vars", k.Vars)
	add("become", k.Become)
	add("become_user", k.BecomeUser)
	add("become_method", k.BecomeMethod)
	add("become_flags", k.BecomeFlags)
	add("become_exe", k.BecomeExe)
	add("connection", k.Connection)
	add("remote_user", k.RemoteUser)
	add("port", k.Port)
	add("delegate_to", k.DelegateTo)
	add("delegate_facts", k.DelegateFacts)
	add("run_once", k.RunOnce)
	add("throttle", k.Throttle)
	add("timeout", k.Timeout)
	add("check_mode", k.CheckMode)
	add("diff", k.Diff)
	add("no_log", k.NoLog)
	add("ignore_errors", k.IgnoreErrors)
	add("ignore_unreachable", k.IgnoreUnreachable)
	add("any_errors_fatal", k.AnyErrorsFatal)
	addList("environment", k.Environment)
	addList("module_defaults", k.ModuleDefaults)
	addList("notify", k.Notify)
	addList("tags", k.Tags)
	return all
}

// effective returns the keywords that hold for a task, with those that it inherits.
func (c context) effective(own project.Keywords) value.Layer {
	var all value.Layer
	for _, k := range with(c.outer, own) {
		for _, e := range keywords(k) {
			switch before, has := all.Get(e.Key); {
			case has && e.Key == "vars":
				merged := value.Layer(slices.Clone(before.Pairs))
				for _, v := range e.Value.Pairs {
					merged.Set(v.Key, v.Value)
				}
				e.Value = mappingOf(merged...)
			case has && (e.Key == "tags" || e.Key == "environment" || e.Key == "module_defaults"):
				items := itemsOf(before)
				for _, item := range itemsOf(e.Value) {
					if e.Key != "tags" || !slices.ContainsFunc(items, item.Same) {
						items = with(items, item)
					}
				}
				e.Value = listOf(items)
			}
			all.Set(e.Key, e.Value)
		}
	}
	return all
}

// tags returns those that a task inherits.
func (c context) tags() []value.Node {
	n, _ := c.effective(project.Keywords{}).Get("tags")
	return itemsOf(n)
}

func itemsOf(n value.Node) []value.Node {
	if n.Kind == value.List || n.Kind == value.Null {
		return n.Items
	}
	return []value.Node{n}
}

// asYAML writes a task that the interpreter runs.
func (u *unit) asYAML(c context, t *project.Task, why error) statement {
	u.note(t.Place, StaysYAML, "%s: %v", titleOf(t), why)
	c.yaml = true
	step := u.embed(c, "playbook.Task", t, slices.Concat(c.when, t.When))
	u.setByInterpreter(t)
	return statement{body: step + "\n"}
}

// runsOnce reports whether a task may run on the first host only, for which its conditions then count.
func (c context) runsOnce(t *project.Task) bool {
	n, has := c.effective(t.Keywords).Get("run_once")
	return has && !isConstant(n, false)
}

// readsOwn reports whether a condition reads what the task's loop or its keyword vars defines.
func (u *unit) readsOwn(c context, t *project.Task, condition value.Node) bool {
	return slices.ContainsFunc(u.closure(c, u.conditionUses(condition)).names, func(name string) bool {
		return slices.Contains(localsOf(t), name) || t.Loop != nil && strings.HasPrefix(name, "ansible_loop")
	})
}

// embed returns a call of a function of package playbook with a task's YAML, in which what the task
// inherits is spelled out.
func (u *unit) embed(c context, function string, t *project.Task, when []value.Node) string {
	n, err := u.written(t)
	if err != nil {
		u.fail(err)
	}
	all := value.Layer(slices.DeleteFunc(slices.Clone(n.Pairs), func(e value.Entry) bool { return e.Key == "when" }))
	inherited := c.effective(project.Keywords{})
	if isInclude(t) && !c.handler && len(inherited)+len(c.when) > 0 { // only a block passes these on
		setConditions(&all, t.When)
		all = append(value.Layer{value.Pair(t.Place, "block", listOf([]value.Node{mappingOf(all...)}))}, inherited...)
		setConditions(&all, c.when)
	} else {
		setConditions(&all, when)
		for _, e := range c.effective(t.Keywords) {
			if _, has := inherited.Get(e.Key); has {
				all.Set(e.Key, e.Value)
			}
		}
	}
	if isInclude(t) && c.handler && slices.ContainsFunc(inherited, func(e value.Entry) bool { return e.Key != "tags" && e.Key != "vars" }) {
		u.fail(t.Place.Errorf("a handler that includes tasks cannot be converted if it inherits keywords; put them under apply"))
	}
	read := u.usesWithin(t)
	read.add(u.conditionUses(when...))
	read.add(u.usesOf(mappingOf(inherited...)))
	u.within(func(t *project.Task) {
		if t.Block == nil && t.Module != "include_tasks" {
			u.count(t, false)
			u.log.yaml = append(u.log.yaml, t)
		}
		if t.Module == "include_tasks" || t.Block != nil && t.Block.Imported {
			u.log.keep = append(u.log.keep, "tasks", "handlers")
		} else if t.Module == "include_vars" {
			written, _ := u.written(t) // a task that is not found is reported where it is embedded
			u.log.keep = append(u.log.keep, "vars")
			if words := wordscan.Words(yamltext.Line(written)); slices.Contains(words, "main") || slices.Contains(words, "dir") || slices.Contains(words, "defaults") {
				u.log.keep = append(u.log.keep, declaredFiles)
			}
		}
	}, t)
	c.locals = slices.DeleteFunc(slices.Clone(c.locals), func(l local) bool {
		return t.Loop != nil && l.name == loopVariable(t.Loop) && !slices.Contains(u.usesOf(t.Loop.Items).names, l.name)
	})
	args, _ := u.expose(c, read) // the interpreter has every value
	return gocode.Call(function, append([]gocode.Expr{gocode.Code("h"), gocode.Indented(yamltext.Embedded(mappingOf(all...)))}, args...)...).Code
}

func setConditions(task *value.Layer, when []value.Node) {
	if len(when) == 1 {
		task.Set("when", when[0])
	} else if len(when) > 1 {
		task.Set("when", listOf(when))
	}
}

func isInclude(t *project.Task) bool {
	return t.Module == "include_tasks" || t.Module == "include_role"
}

func titleOf(t *project.Task) string {
	switch {
	case t.Role != nil:
		return "import_role"
	case t.Block != nil:
		return "block"
	}
	return t.Module
}

// setsVariables reports whether a task itself may give variables other values, apart from its result.
// For a flush, those of any role's handlers may.
func (u *unit) setsVariables(t *project.Task) bool {
	const modules = "set_fact include_vars include_role group_by setup gather_facts meta"
	return t.Role != nil || slices.Contains(strings.Fields(modules), t.Module) || u.pluginSetsFacts(t.Action)
}

// setByInterpreter notes the variables that a task in YAML, or any in it, may set.
func (u *unit) setByInterpreter(task *project.Task) {
	for _, name := range u.setWithin(task) {
		u.tainted[name] = true
	}
	u.within(func(t *project.Task) {
		u.taint.all = u.taint.all || u.setsVariables(t)
		switch m := u.modules[t.Module]; {
		case t.Role != nil || t.Module == "include_role":
			if u.wordsOfRole(t) == nil || slices.ContainsFunc(u.wordsOfRole(t), isFactsModule) {
				u.taint.facts = append(u.taint.facts, "*")
			}
		case t.Module == "add_host" || t.Module == "group_by":
			u.tainted["groups"], u.tainted["hostvars"], u.tainted["group_names"] = true, true, true
		case m.Facts != nil:
			for _, pattern := range m.Facts {
				if before, _, computed := strings.Cut(pattern, "{"); computed {
					pattern = before + "*"
				}
				u.taint.facts = append(u.taint.facts, pattern)
			}
		case isFactsModule(t.Module) || u.pluginSetsFacts(t.Action):
			u.taint.facts, u.taint.all = append(u.taint.facts, "*"), true
		}
	}, task)
}

func isFactsModule(name string) bool {
	return name == "setup" || strings.HasSuffix(name, "_facts") && name != "ansible_facts"
}

func hasComputedKey(n value.Node) bool {
	return n.IsTemplate() || slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return textOf(e.Key).IsTemplate() })
}
