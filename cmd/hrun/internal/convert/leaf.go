package convert

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/typed"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

func isConstant(n value.Node, want bool) bool {
	b, ok := value.ParseBool(n.Text)
	return ok && b == want
}

func areConstant(all []value.Node, want bool) bool { return len(all) == 1 && isConstant(all[0], want) }

func noEquivalent(keyword string) error {
	return fmt.Errorf("its keyword %s has no equivalent", keyword)
}

// leaf writes a call of a module in Go.
func (u *unit) leaf(c context, t *project.Task) (statement, error) {
	when := slices.Concat(c.when, t.When)
	switch {
	case slices.ContainsFunc(t.Args, hasComputedKey) || textOf(t.Module).IsTemplate():
		return statement{}, errors.New("its arguments are computed")
	case t.Async != nil:
		return statement{}, noEquivalent("async")
	case t.Register != nil && (u.is(yamlResult, t.Register.Text) || slices.Contains(u.exported, t.Register.Text)):
		return statement{}, consequence{fmt.Errorf("YAML or Jinja reads its result %s", t.Register.Text)}
	case isAction(t.Module):
		return u.action(c, t, when)
	}
	if t.Loop != nil && u.isRead(t) && (c.loop || len(c.afters) > 0 || t.FailedWhen != nil || !u.onlyAskedForChange(t.Register.Text)) {
		return statement{}, errors.New("the result of its loop is read")
	} else if t.Loop != nil && c.try {
		return statement{}, errors.New("its loop goes on after a failure, which the block may rescue")
	}
	changed, when := u.ifChanged(c, u.withoutCheckMode(c, t, when))
	return u.repeated(c, t.Loop, when, func(c context) (statement, error) {
		work, source, err := u.work(c, t)
		if err != nil {
			return statement{}, err
		}
		options, err := u.options(c, t, source)
		if err != nil {
			return statement{}, err
		} else if len(work.Tasks) != 1 && (u.isRead(t) || strings.Contains(options, ".IgnoreFailure(")) {
			return statement{}, errors.New("it would be several tasks")
		}
		if t.Register != nil && !u.isRead(t) && t.Until == nil && t.ChangedWhen == nil && t.FailedWhen == nil {
			u.note(t.Place, Differs, "%s is no longer registered, since the role does not read it", t.Register.Text)
		}
		s, earlier := statement{body: source.checks}, maps.Clone(u.results)
		var r *result
		for _, task := range work.Tasks {
			r = &result{work: work, skippable: changed != "", neverFails: t.FailedWhen != nil}
			r.ranAnyway = u.modules[t.Module].Command && !areConstant(t.ChangedWhen, false) && strings.Contains(options, ".IgnoreFailure(")
			s.body += u.register(c, r, "h.Task("+task.Code+")"+options+changed)
		}
		if u.judges(t) {
			verdict, err := u.verdict(c, r)
			s.body += verdict
			if err != nil { // the task registers its result again, as YAML
				u.results, u.produced[c.task] = earlier, u.produced[c.task]-1
				return s, err
			}
		}
		return s, nil
	})
}

// isRead reports whether another task reads the result of one.
func (u *unit) isRead(task *project.Task) (read bool) {
	if task.Register == nil {
		return false
	} else if read, ok := u.resultIsRead[task.Register]; ok {
		return read
	}
	u.within(func(t *project.Task) {
		all := u.conditionUses(t.When...)
		if t.Block == nil && t.Module != "include_tasks" || t.Vars != nil || t.Loop != nil {
			all.add(u.usesWithin(t))
		}
		all = u.closure(context{}, all)
		sets := t.Register != nil && t.Register.Text == task.Register.Text && !u.readsEarlier(context{}, t, t.When)
		read = read || !sets && (all.opaque || slices.Contains(slices.Concat(all.names, all.indirect), task.Register.Text))
	}, slices.Concat(u.tasks, u.handlers)...)
	u.resultIsRead[task.Register] = read
	return read
}

// readsEarlier reports whether a task reads the name that it registers before it has a result of its own.
func (u *unit) readsEarlier(c context, t *project.Task, when []value.Node) bool {
	read := u.conditionUses(when...)
	read.add(u.usesOf(listOf(t.Args)))
	read.add(uses{templates: u.usesWithin(t).templates})
	if t.Loop != nil {
		read.add(u.usesOf(t.Loop.Items))
	}
	return slices.Contains(u.closure(c.withVars(t.Keywords), read).names, t.Register.Text)
}

// action writes a task that only directs the play.
func (u *unit) action(c context, t *project.Task, when []value.Node) (statement, error) {
	args, checks := argumentsOf(t), t.Module == "assert" || t.Module == "fail"
	for _, e := range c.effective(t.Keywords) {
		harmless := strings.HasPrefix(e.Key, "become") || slices.Contains(strings.Fields("vars environment module_defaults check_mode diff connection notify delegate_to"), e.Key) ||
			e.Key == "tags" && !slices.ContainsFunc(itemsOf(e.Value), func(n value.Node) bool { return n.Text == "never" || n.IsTemplate() }) ||
			e.Key == "run_once" && checks || e.Key == "no_log" && t.Module == "include_vars" || e.Key == "any_errors_fatal" && !checks
		if !harmless && !isConstant(e.Value, false) {
			return statement{}, noEquivalent(e.Key)
		}
	}
	if u.isRead(t) || t.Until != nil || t.FailedWhen != nil || t.ChangedWhen != nil && !areConstant(t.ChangedWhen, false) {
		return statement{}, errors.New("its result is read, or judged by a keyword")
	}
	if tags, _ := c.effective(t.Keywords).Get("tags"); t.Module != "meta" && slices.ContainsFunc(itemsOf(tags), func(n value.Node) bool { return n.Text != "always" }) {
		u.differsOnce(t.Place, "what has become plain Go, such as set_fact and assert, happens whatever tags are selected or skipped")
	}
	loop := t.Loop
	write := func(context) (statement, error) { return statement{}, errors.New("it has no equivalent") }
	switch message, _ := args.Get("msg"); {
	case t.Module == "set_fact":
		write = func(inner context) (statement, error) {
			inner.loop = c.loop // each item of its own loop sees what the last has set, as in Go
			return u.setFact(inner, args)
		}
	case t.Module == "include_vars" && len(args) == 1:
		ch, err := u.choice(c, t, t.Target())
		if _, named := args.Get("name"); err != nil || named {
			return statement{}, errNoChoice
		} else if ch.looped {
			loop = nil
		}
		write = func(c context) (statement, error) { return u.includeVars(c, ch) }
	case checks:
		write = func(c context) (statement, error) { return u.check(c, args) }
	case t.Module == "meta" && t.Target().Text == "flush_handlers":
		write = func(c context) (statement, error) {
			u.mayFlush(c)
			return statement{body: "h.Flush()\n"}, nil
		}
	case t.Module == "debug" && len(args) == 1 && message.Kind == value.Text:
		write = func(c context) (statement, error) {
			e, err := u.value(c, message, shape.New(shape.Text), false)
			if text, constant := e.Text(); constant && !strings.Contains(text, "%") {
				return statement{body: fmt.Sprintf("h.Debug(%s)\n", e)}, err
			}
			return statement{body: fmt.Sprintf("h.Debug(\"%%s\", %s)\n", e)}, err
		}
	}
	return u.repeated(c, loop, when, write)
}

// work applies the rule of a task's module.
func (u *unit) work(c context, t *project.Task) (typed.Work, *source, error) {
	m := u.modules[t.Module]
	if m.Names == nil || u.rules[m.Names[0]] == nil && u.rules[t.Module] == nil || u.hasPlugin(t.Action) {
		return typed.Work{}, nil, errors.New("the module has no typed task")
	}
	rule := u.rules[t.Module]
	if rule == nil {
		rule = u.rules[m.Names[0]]
	}
	if i := slices.IndexFunc(c.locals, func(l local) bool { return isSetting(l.name) }); i >= 0 {
		return typed.Work{}, nil, fmt.Errorf("it sets %s", c.locals[i].name)
	}
	s := &source{unit: u, c: c, keywords: c.effective(t.Keywords)}
	call := &typed.Call{Source: s, Title: t.Module, Handler: c.handler, Kept: u.isRead(t) || u.judges(t), Unchanged: areConstant(t.ChangedWhen, false)}
	if name := strings.Join(strings.Fields(t.Name), " "); name != "" && !textOf(name).IsTemplate() {
		call.Title = name
	}
	_, call.Notifies = s.keywords.Get("notify")
	if n, ok := s.keywords.Get("check_mode"); ok {
		call.Always = isConstant(n, false)
	}
	for _, e := range argumentsOf(t) {
		p, ok := m.Param(e.Key)
		if _, twice := s.args.Get(p.Name); !ok || twice {
			return typed.Work{}, nil, fmt.Errorf("the argument %s has no equivalent", e.Key)
		} else if e.Value.Kind != value.Null {
			s.args.Set(p.Name, e.Value)
			call.Given = append(call.Given, p.Name)
		}
	}
	call.Examples = s.examples
	if m.Reports {
		call.Honor("changed_when", "check_mode")
	}
	work := rule(call)
	switch unread := call.Unread(); {
	case call.Err != nil:
		return work, s, call.Err
	case unread == "changed_when" || unread == "check_mode":
		return work, s, noEquivalent(unread)
	case unread != "":
		return work, s, fmt.Errorf("the argument %s has no equivalent", unread)
	case t.ChangedWhen != nil && !call.Unchanged && !(areConstant(t.ChangedWhen, true) && m.Command && !call.Has("creates") && !call.Has("removes")):
		return work, s, noEquivalent("changed_when")
	}
	return work, s, nil
}
