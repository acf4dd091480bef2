package convert

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/yamltext"
	"github.com/hrun-dev/hrun/internal/ansible/project"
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
		if len(items) == 1 {
			add(name, &items[0])
		} else if len(items) > 1 {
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

// asYAML writes a task that the interpreter runs. Go evaluates those of its conditions that it can.
func (u *unit) asYAML(c context, t *project.Task, why error) statement {
	u.note(t.Place, StaysYAML, "%s: %v", titleOf(t), why)
	c.yaml, u.log.yaml = true, append(u.log.yaml, t)
	when := slices.Concat(c.when, t.When)
	var option string
	var condition expr.Value
	if isLeaf := t.Block == nil && !isInclude(t); isLeaf && !c.runsOnce(t) && (t.Register == nil || !u.is(yamlResult, t.Register.Text)) {
		option, when = u.ifChanged(c, when)
		for len(when) > 0 && !u.readsOwn(c, t, when[0]) {
			v, err := u.condition(c, u.translator(c).Assuming(condition), when[0], false)
			if err != nil {
				break
			}
			condition, when = expr.And(condition, v), when[1:]
		}
	}
	s, _ := u.guarded(c, condition, func(c context) (statement, error) {
		if t.Block == nil && !isInclude(t) && !c.runsOnce(t) {
			notify := u.liftNotify(c, t)
			c.notifies, option = notify != "", notify+option
		}
		step := u.embed(c, "playbook.Task", t, when) + option
		u.setByInterpreter(c, t)
		if t.Block != nil {
			return statement{body: step + "\n"}, nil
		}
		return statement{body: u.register(c, &result{}, step)}, nil
	})
	return s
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
	if t.Register != nil && !u.readsEarlier(c, t, when) { // only its own, as in until
		read.names = slices.DeleteFunc(slices.Clone(read.names), func(name string) bool { return name == t.Register.Text })
	}
	notifies := func(names []value.Node) {
		for _, n := range names {
			u.needHandlers(c)
			if n.IsTemplate() {
				n.Text = ""
			}
			u.decide(decision{is: namedHandler, name: n.Text})
		}
	}
	if handlers, _ := inherited.Get("notify"); c.notifies {
		all = slices.DeleteFunc(all, func(e value.Entry) bool { return e.Key == "notify" })
	} else {
		notifies(itemsOf(handlers))
	}
	u.within(func(t *project.Task) {
		if t.Block == nil && t.Module != "include_tasks" {
			u.count(t, false)
		}
		if !c.notifies {
			notifies(t.Notify)
		}
		if t.Module == "meta" || t.Role != nil || t.Module == "include_role" {
			u.mayFlush(c)
		}
		if t.Module == "include_tasks" || t.Block != nil && t.Block.Imported {
			u.log.keep = append(u.log.keep, "tasks", "handlers")
		} else if t.Module == "include_vars" {
			u.log.keep = append(u.log.keep, "vars")
		}
	}, t)
	c.locals = slices.DeleteFunc(slices.Clone(c.locals), func(l local) bool {
		return l.node == nil && t.Loop != nil && l.name == loopVariable(t.Loop) && !slices.Contains(u.usesOf(t.Loop.Items).names, l.name)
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

// setByInterpreter notes the variables that a task in YAML may set.
func (u *unit) setByInterpreter(c context, task *project.Task) {
	for _, name := range u.setWithin(task) {
		if slices.Contains(u.registered, name) {
			continue
		}
		u.tainted[name] = true
		u.decide(decision{is: dynamic, name: name})
		u.thaw(name)
	}
	u.within(func(t *project.Task) {
		m := u.modules[t.Module]
		switch {
		case t.Role != nil || t.Module == "include_role":
			u.taint.foreign = true
			if u.wordsOfRole(t) == nil || slices.ContainsFunc(u.wordsOfRole(t), isFactsModule) {
				u.taint.facts = append(u.taint.facts, "*")
			}
			for _, name := range u.exportedBy(t) {
				if v := u.find(name); slices.Contains(u.registered, name) {
					u.needResult(c, name)
				} else if v != nil {
					v.Type.Expose()
					u.observe(c, v)
				}
			}
		case t.Module == "add_host":
			u.tainted["groups"], u.tainted["hostvars"], u.tainted["group_names"] = true, true, true
		case t.Module == "group_by": // the group may have variables
			u.tainted["groups"], u.tainted["hostvars"] = true, true
			fallthrough
		case t.Module == "include_vars" && !u.staysInRole(t), t.Module == "set_fact" && slices.ContainsFunc(t.Args, hasComputedKey):
			u.taint.all = true
			for _, v := range u.variables {
				u.decide(decision{is: dynamic, name: v.Name})
				u.thaw(v.Name)
			}
		case m.Facts != nil:
			for _, pattern := range m.Facts {
				if before, _, computed := strings.Cut(pattern, "{"); computed {
					pattern = before + "*"
				}
				u.taint.facts = append(u.taint.facts, pattern)
			}
		case isFactsModule(t.Module) || u.pluginSetsFacts(t.Action):
			u.taint.facts, u.taint.foreign = append(u.taint.facts, "*"), true
		}
		if t != task && t.Register != nil {
			u.hideResult(c, t.Register.Text)
		}
	}, task)
}

func isFactsModule(name string) bool {
	return name == "setup" || strings.HasSuffix(name, "_facts") && name != "ansible_facts"
}

func hasComputedKey(n value.Node) bool {
	return n.IsTemplate() || slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return textOf(e.Key).IsTemplate() })
}

// isAction reports whether a module only directs the play.
func isAction(module string) bool {
	return slices.Contains(strings.Fields("set_fact include_vars include_tasks debug assert fail meta pause"), module)
}

// thaw takes the decisions that wait for a variable to be assigned.
func (u *unit) thaw(name string) {
	for _, d := range u.frozen[name] {
		u.decide(d)
	}
}
